package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.pace.Agreement;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.train.ScaledRate;
import org.jspecify.annotations.Nullable;

/** The policy that gives a push its weight w, before staleness and clipping lower it. */
interface PushWeighting {
  /** The factor by which a round may be late without counting as stale: pushes come in bursts. */
  double TOLERATED_DELAY = 4;

  /** Weighs asynchronous pushes that have arrived together. */
  interface Weigher {
    double weigh(PseudoGradient push, KnownWorker sender);
  }

  /** The weigher for the pushes that arrive now. */
  Weigher weigher();

  /** The weight that an asynchronous push would have if only this group were in the run. */
  double among(List<KnownWorker> group, PseudoGradient push, KnownWorker sender);

  /**
   * How many times as much a push weighs on parameters that only some of the live workers cover.
   */
  default double boost(
      List<KnownWorker> covering, List<KnownWorker> live, PseudoGradient push, KnownWorker sender) {
    return among(covering, push, sender) / among(live, push, sender);
  }

  /** The weights of the pushes of a synchronous round. */
  double[] ofRound(
      List<PseudoGradient> pushes, LocalSteps schedule, RoundCoordinator.Averaging averaging);

  /** Called when the worker has begun a round. */
  default void assigned(KnownWorker worker) {}

  /** Called once for each push that will be applied, before it is weighed. */
  default void accepted(PseudoGradient push, KnownWorker sender) {}

  /** The momentum for which the weights leave room; null for none. */
  default @Nullable LongRoundMomentum momentum() {
    return null;
  }

  /** The seconds of an exchange by which to plan a worker's next round. */
  default double overhead(Timings timings) {
    return timings.overhead();
  }

  /** The fewest steps of the fastest worker that an overlapped exchange is taken to cost. */
  default double leastOverlapCost() {
    return 0;
  }

  /** What a simulation must save; null for nothing. */
  default ScheduleState.@Nullable Weights state() {
    return null;
  }

  default void restore(ScheduleState.Weights saved) {}

  /** Whether {@link #isAbsent} can ever be true. */
  default boolean passesOverWorkers() {
    return false;
  }

  /** Whether the worker would have a share in the weights without adding to the model. */
  default boolean isAbsent(KnownWorker worker) {
    return false;
  }

  /** The refusal of a push that is too late to have any weight; otherwise null. */
  default Outcome.@Nullable Refused expired(PseudoGradient push, KnownWorker sender, double at) {
    return null;
  }

  /** Every asynchronous push has the plan's weight, and a synchronous round takes the mean. */
  record Fixed(double weight) implements PushWeighting {
    @Override
    public Weigher weigher() {
      return (push, sender) -> weight;
    }

    @Override
    public double among(List<KnownWorker> group, PseudoGradient push, KnownWorker sender) {
      return weight;
    }

    @Override
    public double boost(
        List<KnownWorker> covering,
        List<KnownWorker> live,
        PseudoGradient push,
        KnownWorker sender) {
      return (double) live.size() / covering.size();
    }

    @Override
    public double[] ofRound(
        List<PseudoGradient> pushes, LocalSteps schedule, RoundCoordinator.Averaging averaging) {
      return proportional(pushes, schedule.updates() > 0 ? RoundReport::steps : averaging::weight);
    }
  }

  /** The policy of {@link ServerPlan#BY_SPEED}: the fastest worker's share of the total speed. */
  class BySpeed implements PushWeighting {
    final ActiveWorkers active;

    BySpeed(ActiveWorkers active) {
      this.active = active;
    }

    @Override
    public Weigher weigher() {
      double share = active.shareOfFastest();
      return (push, sender) -> share;
    }

    @Override
    public double among(List<KnownWorker> group, PseudoGradient push, KnownWorker sender) {
      return shareOfFastest(group);
    }

    @Override
    public double[] ofRound(
        List<PseudoGradient> pushes, LocalSteps schedule, RoundCoordinator.Averaging averaging) {
      // A push grows with its steps, so equal factors weight all steps equally, unless all workers
      // take the same number of optimizer steps.
      if (schedule.updates() != 0) {
        return proportional(pushes, RoundReport::steps);
      }
      IntSummaryStatistics steps = steps(pushes);
      return equal(pushes, (double) steps.getMax() / steps.getSum());
    }
  }

  /**
   * The mean of asynchronous workers with a {@link ScaledRate}: a push weighs its share of all
   * steps. The round's rate was scaled for the workers of its time, so the share is never above
   * what it was then, and newcomers lower it only as far as they would have shortened the steps. A
   * push that comes more than {@link #TOLERATED_DELAY} times as late as planned has that many times
   * the share that it really had, so the weight falls without a jump.
   */
  final class ByShareOfSteps extends BySpeed {

    private final StepBudget budget;
    private final SlowWorkers slowWorkers;
    private final ScaledRate rate;

    ByShareOfSteps(
        ActiveWorkers active, StepBudget budget, SlowWorkers slowWorkers, ScaledRate rate) {
      super(active);
      this.budget = budget;
      this.slowWorkers = slowWorkers;
      this.rate = rate;
    }

    @Override
    public void assigned(KnownWorker worker) {
      Claim.stake(worker, 1 / worker.round().stride(), budget.workers.all());
    }

    @Override
    public Weigher weigher() {
      return (push, sender) -> {
        Round round = sender.round();
        double stride = plannedStride(sender);
        if (!Double.isNaN(round.rate())) {
          stride = rate.workersToAverage(round.rate(), round.stride(), stride);
        }
        double weight = 1 / Math.max(stride, lateStride(round, push.report().steps()));
        Claim claim = sender.claim;
        return claim.known()
            ? Math.min(weight, Agreement.MOST_WEIGHT * claim.own / claim.sum)
            : weight;
      };
    }

    @Override
    public boolean passesOverWorkers() {
      return true;
    }

    /** Late workers are left to {@link SlowWorkers} if that sets any aside. */
    @Override
    public boolean isAbsent(KnownWorker worker) {
      return worker.distrusted()
          || (!slowWorkers.enabled
              && worker.training()
              && lateStride(worker.round(), worker.assignedSteps()) > plannedStride(worker));
    }

    private double plannedStride(KnownWorker worker) {
      return Math.max(worker.round().stride(), active.stepsPerStepOf(worker));
    }

    private double lateStride(Round round, int steps) {
      return (budget.done() - round.doneBefore()) / (TOLERATED_DELAY * steps);
    }
  }

  /** The policy of {@link ServerPlan#BY_STEPS}, which {@link StepWeight} explains. */
  record BySteps(ActiveWorkers active) implements PushWeighting {
    @Override
    public Weigher weigher() {
      return (push, sender) ->
          weight(
              push, sender, active.count(), active.stepsPerStepOf(sender), active.shareOfFastest());
    }

    @Override
    public double among(List<KnownWorker> group, PseudoGradient push, KnownWorker sender) {
      return weight(
          push,
          sender,
          group.size(),
          together(group, sender.timings.speed()),
          shareOfFastest(group));
    }

    @Override
    public double[] ofRound(
        List<PseudoGradient> pushes, LocalSteps schedule, RoundCoordinator.Averaging averaging) {
      return equal(pushes, StepWeight.of(steps(pushes).getSum(), 1.0 / pushes.size()));
    }

    private static double weight(
        PseudoGradient push, KnownWorker sender, int workers, double stride, double mean) {
      boolean compressed = EncodedVector.encoding(push.delta()) != null;
      int delay = StepWeight.delay(workers, sender.round().overlaps(), compressed);
      return StepWeight.of(push.report().steps() * stride * delay, mean);
    }
  }

  private static double shareOfFastest(List<KnownWorker> group) {
    double fastest =
        group.stream()
            .filter(w -> w.timings.speedKnown())
            .mapToDouble(w -> w.timings.speed())
            .max()
            .orElse(Double.NaN);
    return 1 / together(group, fastest);
  }

  /** How many times as fast as that speed the workers are together; unknown speeds count as it. */
  private static double together(List<KnownWorker> group, double speed) {
    return group.stream()
        .mapToDouble(w -> w.timings.speed() / speed)
        .map(ratio -> Double.isNaN(ratio) ? 1 : ratio)
        .sum();
  }

  private static IntSummaryStatistics steps(List<PseudoGradient> pushes) {
    return pushes.stream().mapToInt(push -> push.report().steps()).summaryStatistics();
  }

  private static double[] equal(List<PseudoGradient> pushes, double weight) {
    double[] weights = new double[pushes.size()];
    Arrays.fill(weights, weight);
    return weights;
  }

  /** Weights that add up to 1. If no push has a size, all count equally. */
  private static double[] proportional(
      List<PseudoGradient> pushes, ToDoubleFunction<RoundReport> size) {
    double[] weights = new double[pushes.size()];
    double total = 0;
    for (int j = 0; j < weights.length; j++) {
      weights[j] = size.applyAsDouble(pushes.get(j).report());
      total += weights[j];
    }
    for (int j = 0; j < weights.length; j++) {
      weights[j] = total > 0 ? weights[j] / total : 1.0 / weights.length;
    }
    return weights;
  }
}
