package org.estafette.algorithm.guard;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongToDoubleFunction;
import java.util.function.Supplier;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Limits the norm of a push by the median of recent accepted ones, which a minority of pushes
 * cannot distort. Norms are compared relative to their learning rates, so that the limit follows
 * the schedule.
 *
 * <p>If all norms grow at once, for example with another optimizer, every push would be refused.
 * Once all workers have been refused, each refusal therefore doubles the limit, up to twice what
 * all of them have sent. In the same way, pushes of zeros pass once all workers send them. A
 * majority is not enough, because one machine may have most of the workers.
 */
public final class NormHistory {
  /** Pushes below this fraction of the parameters' norm always pass. */
  private static final double HARMLESS = 0.01;

  /**
   * If nothing else is known, a push is refused if its norm exceeds this multiple of that of the
   * parameters (or of a vector of ones).
   */
  private static final double INITIAL_LIMIT = 1e6;

  /** Pushes needed before the median is reliable enough for clipping. */
  private static final int MIN_PUSHES = 4;

  /**
   * The share of the norm factor that applies with rewards. By default that allows 10 times the
   * learning rate, which is Adam's longest step at β₂ = 0.99, taken for a gradient after many tiny
   * ones.
   */
  private static final double SHARE_WITH_REWARDS = 1.0 / 3;

  private final GuardPlan plan;
  private final double unitNorm;
  private final double lowestRate;
  private final ArrayDeque<PushSize> window;
  private final TypicalNorm asSent;
  private final TypicalNorm perRate;
  private final WorkerNorms byWorker = new WorkerNorms();

  /** By slot, how many times too large the worker's latest push was, since the last usual push. */
  private final Map<Integer, Double> excess = new HashMap<>();

  /** The excess up to which the limit may be raised; 0 for none. */
  private double granted;

  /** While at least so many workers exceed the limit, it stays raised although others pass. */
  private int majority = Integer.MAX_VALUE;

  private int inARow;

  /** The workers that have sent only zeros since the last push that moved the model. */
  private final Set<Integer> motionless = new HashSet<>();

  /**
   * An empty history.
   *
   * @param unitNorm the norm that a step at rate 1 hardly exceeds; NaN if there is none
   * @param peakRate the schedule's highest learning rate
   */
  public NormHistory(GuardPlan plan, double unitNorm, double peakRate) {
    // A script that has joined the run may have no warm-up.
    this.lowestRate = peakRate / 10;
    this.plan = plan;
    this.unitNorm = unitNorm;
    this.asSent = new TypicalNorm(plan.window());
    this.perRate = new TypicalNorm(plan.window());
    this.window = new ArrayDeque<>(plan.window());
  }

  public void accepted(PushSize push) {
    // Fragments of a small model can be empty, which says nothing about the size of the others.
    if (!(push.norm() > 0)) {
      return;
    }
    motionless.clear();
    // A raised limit stays until the median has caught up.
    if (granted == 0 || !(push.norm() > limit(push))) {
      excess.remove(push.slot());
      if (excess.size() < majority) {
        majority = Integer.MAX_VALUE;
        inARow = 0;
        granted = 0;
        excess.clear();
      }
    }
    remember(push);
    if (push.scale() > 0) {
      byWorker.add(push);
    }
  }

  private void remember(PushSize push) {
    if (window.size() == plan.window()) {
      window.removeFirst();
    }
    window.addLast(push);
    asSent.add(push.norm(), push.steps());
    if (push.scale() > 0) {
      perRate.add(push.norm() / push.scale(), push.steps());
    }
  }

  /**
   * The workers that have a say in raising the limit: all that are not in quarantine.
   *
   * @param live the slots of those that take part
   * @param contributors the slots of those that have had a push applied, live or not
   */
  public record Voters(Set<Integer> live, Set<Integer> contributors) {}

  /**
   * A push was refused as too large.
   *
   * @param counts whether it may double the limit
   */
  public void refused(PushSize push, boolean counts, Voters voters) {
    inARow += counts ? 1 : 0;
    if (limitsByRate(push)) {
      return; // A limit from the learning rate is no estimate, and so is never raised.
    }
    double limit = limit(push);
    excess.put(push.slot(), limit > 0 ? push.norm() / limit : Double.POSITIVE_INFINITY);
    double[] rising = excess.values().stream().mapToDouble(x -> x).sorted().toArray();
    if (areAll(excess.keySet(), voters)) {
      granted = Math.max(granted, rising[0]);
    }
    // With a norm factor below the default, a majority suffices. Otherwise the worker with the
    // smallest pushes could shut out all others.
    int most = Math.max(2, voters.live().size() / 2 + 1);
    double ofMost = rising.length < most ? Double.NaN : rising[rising.length - most];
    if (ofMost * plan.normFactor() <= GuardPlan.STANDARD.normFactor()) {
      granted = Math.max(granted, ofMost);
      majority = most;
    }
  }

  /** Whether the slots include all live workers, and all whose pushes may be in the history. */
  private boolean areAll(Set<Integer> slots, Voters voters) {
    return slots.containsAll(voters.live())
        && window.stream()
            .allMatch(p ->
                p.slot() == PushSize.NOBODY
                    ? slots.containsAll(voters.contributors())
                    : slots.contains(p.slot()) || !voters.contributors().contains(p.slot()));
  }

  /**
   * Records a push of zeros from steps that should have moved the parameters.
   *
   * @return whether it may pass, because all workers have sent such pushes
   */
  public boolean zerosAreUsual(int slot, Voters voters) {
    motionless.add(slot);
    // Without momentum, a batch that is fitted perfectly gives zeros on any worker.
    return Double.isNaN(unitNorm)
        ? motionless.containsAll(voters.live())
        : areAll(motionless, voters);
  }

  public void gone(int slot) {
    byWorker.forget(slot);
    excess.remove(slot);
    motionless.remove(slot);
  }

  /** The typical norm of a push of that many steps; NaN if there have been too few pushes. */
  public double typical(int steps) {
    return window.size() < MIN_PUSHES ? Double.NaN : asSent.after(steps);
  }

  private double median(PushSize push) {
    return Double.isNaN(push.rate())
        ? asSent.after(push.steps())
        : perRate.after(push.steps()) * push.rate();
  }

  /** The push's norm as a multiple of the other workers'; NaN if that cannot be said. */
  public double ratio(PushSize push) {
    if (plan.rewards() != null || !(push.norm() > 0 && push.scale() > 0)) {
      return Double.NaN;
    }
    double ratio = push.norm() / (byWorker.full() ? median(push) : byWorker.ofOthers(push));
    return isOrdinary(push) ? Math.min(1, ratio) : ratio;
  }

  /**
   * Whether the optimizer explains the norm. A worker that joins late has no memory of large
   * gradients, and so takes far longer steps than the others for a while.
   */
  private boolean isOrdinary(PushSize push) {
    double fullSteps = Math.min(push.steps(), 2 * Math.sqrt(push.steps()));
    // A user who sets a lower norm factor than the default also gets less of this allowance.
    double share = Math.min(1, plan.normFactor() / GuardPlan.STANDARD.normFactor());
    return push.norm() <= share * fullSteps * push.rate() * unitNorm;
  }

  /** Whether an acceptable push is far below the limit, as those of a healthy worker are. */
  public boolean isUsual(PushSize push) {
    return isOrdinary(push) || !(push.norm() > Outliers.LONG * limit(push) / plan.normFactor());
  }

  /**
   * Whether the limit follows from the learning rate, because earlier pushes are few, or most of
   * them may have had hardly any gradient.
   */
  private boolean limitsByRate(PushSize push) {
    GuardPlan.Rewards rewards = plan.rewards();
    return window.size() < plan.warmup() || isRandomWalk(push) || (rewards != null && rewards.kl());
  }

  /** Whether the push's steps have a known length, and are mostly noise. */
  private boolean isRandomWalk(PushSize push) {
    return plan.rewards() != null && !Double.isNaN(push.rate() * unitNorm);
  }

  /** The limit before it is raised; NaN if there is nothing to go by. */
  private double limit(PushSize push) {
    double step = Math.max(push.rate(), lowestRate) * unitNorm;
    if (isRandomWalk(push)) {
      return step
          * Math.max(
              push.steps(), SHARE_WITH_REWARDS * plan.normFactor() * Math.sqrt(push.steps()));
    }
    return plan.normFactor() * (limitsByRate(push) ? push.steps() * step : median(push));
  }

  /**
   * Why a push is too large; null if it is acceptable.
   *
   * @param current supplies the parameters, which may cost work, and so is called only if they are
   *     needed
   */
  public @Nullable String tooLarge(PushSize push, Supplier<FlatVector> current) {
    double limit = limit(push);
    if (Double.isInfinite(plan.normFactor()) || push.norm() <= limit || isOrdinary(push)) {
      return null; // The common case; the parameters' norm costs a pass over memory.
    }
    FlatVector parameters = current.get();
    double x = Math.sqrt(parameters.squaredNorm());
    if (Double.isNaN(limit)) {
      limit = INITIAL_LIMIT * Math.max(x, Math.sqrt(parameters.length()));
    }
    double raised = Math.max(1, Math.min(Math.scalb(1.0, Math.min(inARow, 900)), 2 * granted));
    // At the low rates of rewards, a hundredth of the parameters can be a hundred steps.
    double bound = isRandomWalk(push) ? limit : Math.max(limit * raised, HARMLESS * x);
    return push.norm() <= bound
        ? null
        : Texts.format(
            "norm=%.4g after %d %s (expected at most %.4g%s)",
            push.norm(), push.steps(), push.steps() == 1 ? "step" : "steps", bound, basis(push));
  }

  private String basis(PushSize push) {
    if (Double.isNaN(limit(push))) {
      return " while there is no norm history";
    }
    return limitsByRate(push)
        ? Texts.format(" at the run's learning rate of %.3g", push.rate())
        : Texts.format("; the median of the last %d pushes is %.4g", window.size(), median(push));
  }

  /** The learning rates are unknown from now on. */
  public void forgetRates() {
    byWorker.clear();
  }

  List<GuardState.Norm> norms() {
    return window.stream().map(p -> new GuardState.Norm(p.norm(), p.steps())).toList();
  }

  int inARow() {
    return inARow;
  }

  /**
   * Restores a saved history, which has no learning rates.
   *
   * @param rate the learning rate that many local steps ago
   */
  public void restore(GuardState state, LongToDoubleFunction rate) {
    window.clear();
    asSent.clear();
    perRate.clear();
    byWorker.clear();
    long before = state.norms().stream().mapToLong(GuardState.Norm::steps).sum();
    for (GuardState.Norm n : state.norms()) {
      double then = rate.applyAsDouble(before - n.steps() / 2);
      remember(new PushSize(PushSize.NOBODY, n.norm(), n.steps(), then));
      before -= n.steps();
    }
    inARow = state.refusedInARow();
  }
}
