package org.estafette.algorithm.guard;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Limits the norm of a push by the median of recent accepted ones, which a minority of pushes
 * cannot distort.
 *
 * <p>Rounds differ in length. The norm after H local steps grows like H if they are aligned, and
 * like √H if they are mostly noise. The typical norm is the larger of the two estimates, each from
 * the median of the norms divided by their own H or √H.
 *
 * <p>If all norms grow at once, for example with a new learning rate, every push would be refused.
 * Each consecutive refusal therefore doubles the limit until a push is accepted. A single worker
 * cannot exploit this, since the others' pushes are accepted in between.
 */
public final class NormHistory {
  /** Pushes below this fraction of the parameters' norm always pass. */
  private static final double HARMLESS = 0.01;

  /**
   * Without a history, a push is refused if its norm exceeds this multiple of that of the
   * parameters (or of a vector of ones).
   */
  private static final double INITIAL_LIMIT = 1e6;

  /** Pushes needed before the median is reliable enough for clipping. */
  private static final int MIN_PUSHES = 4;

  private final GuardPlan plan;
  private final RunningMedian perStep;
  private final RunningMedian perRoot;
  private final ArrayDeque<GuardState.Norm> window;
  private int inARow;

  /** An empty history. */
  public NormHistory(GuardPlan plan) {
    this.plan = plan;
    this.perStep = new RunningMedian(plan.window());
    this.perRoot = new RunningMedian(plan.window());
    this.window = new ArrayDeque<>(plan.window());
  }

  /** A push was accepted. */
  public void accepted(double norm, int steps) {
    // Fragments of a small model can be empty, which says nothing about the size of the others.
    if (norm > 0) {
      inARow = 0;
      remember(new GuardState.Norm(norm, steps));
    }
  }

  private void remember(GuardState.Norm n) {
    if (window.size() == plan.window()) {
      window.removeFirst();
    }
    window.addLast(n);
    perStep.add(n.norm() / n.steps());
    perRoot.add(n.norm() / Math.sqrt(n.steps()));
  }

  /** A push was refused for its norm, and its sender is not in quarantine. */
  public void refused() {
    inARow++;
  }

  /** The typical norm of a push of that many steps; NaN if there have been too few pushes. */
  public double typical(int steps) {
    return window.size() < MIN_PUSHES ? Double.NaN : median(steps);
  }

  private double median(int steps) {
    return Math.max(perStep.median() * steps, perRoot.median() * Math.sqrt(steps));
  }

  /**
   * Why a push of this norm is too large; null if it is acceptable.
   *
   * @param norm not NaN
   * @param steps its local steps, >= 1
   * @param parameters the current x
   */
  public @Nullable String tooLarge(double norm, int steps, FlatVector parameters) {
    if (Double.isInfinite(plan.normFactor())) {
      return null;
    }
    double typical = window.size() < plan.warmup() ? Double.NaN : median(steps);
    if (norm <= plan.normFactor() * typical) {
      return null; // The common case; the parameters' norm costs a pass over memory.
    }
    double x = Math.sqrt(parameters.squaredNorm());
    double relaxed = Math.scalb(1, Math.min(inARow, 900));
    if (!(typical > 0)) {
      double limit = INITIAL_LIMIT * Math.max(x, Math.sqrt(parameters.length())) * relaxed;
      return norm <= limit
          ? null
          : String.format(
              Locale.ROOT,
              "norm=%.4g (expected at most %.4g while there is no norm history)",
              norm,
              limit);
    }
    double bound = Math.max(plan.normFactor() * typical * relaxed, HARMLESS * x);
    return norm <= bound
        ? null
        : String.format(
            Locale.ROOT,
            "norm=%.4g after %d steps (expected at most %.4g; the median of the last %d pushes is"
                + " %.4g)",
            norm,
            steps,
            bound,
            window.size(),
            typical);
  }

  /** The norms, oldest first. */
  List<GuardState.Norm> norms() {
    return List.copyOf(window);
  }

  int inARow() {
    return inARow;
  }

  /** Restores a saved history. */
  public void restore(GuardState state) {
    window.clear();
    perStep.clear();
    perRoot.clear();
    state.norms().forEach(this::remember);
    inARow = state.refusedInARow();
  }
}
