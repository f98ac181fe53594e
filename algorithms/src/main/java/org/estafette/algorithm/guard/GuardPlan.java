package org.estafette.algorithm.guard;

/**
 * Settings for a server's validation of pushes.
 *
 * @param normFactor a push whose norm exceeds this multiple of the typical norm is refused;
 *     infinite for never
 * @param window number of accepted pushes that define the typical norm
 * @param warmup accepted pushes needed before the limit applies
 * @param clip norm clipping
 * @param refusals pushes with bad content after which a worker is quarantined; 0 for never
 * @param within number of recent pushes in which they are counted, at most 64
 * @param probation consecutive good pushes after which it is released
 * @param outliers whether to mark workers whose pushes differ from the others'
 */
public record GuardPlan(
    double normFactor,
    int window,
    int warmup,
    Clipping clip,
    int refusals,
    int within,
    int probation,
    boolean outliers) {
  /** The default. */
  public static final GuardPlan STANDARD =
      new GuardPlan(30, 128, 16, Clipping.NONE, 3, 20, 5, true);

  /** Refuses only what cannot be applied, never quarantines, and marks outliers. */
  public static final GuardPlan LENIENT =
      new GuardPlan(Double.POSITIVE_INFINITY, 128, 16, Clipping.NONE, 0, 20, 5, true);

  /** Checks the numbers. */
  public GuardPlan {
    if (!(normFactor > 1)) {
      throw new IllegalArgumentException("norm factor=" + normFactor + " (expected > 1)");
    }
    if (window < 1 || warmup < 1 || warmup > window) {
      throw new IllegalArgumentException(
          "norm warm-up=" + warmup + ", window=" + window + " (expected 1 <= warm-up <= window)");
    }
    if (within < 1 || within > Long.SIZE || refusals < 0 || refusals > within) {
      throw new IllegalArgumentException(
          "quarantine after "
              + refusals
              + " of "
              + within
              + " pushes (expected 0 <= after <= within, 1 <= within <= 64)");
    }
    if (probation < 1) {
      throw new IllegalArgumentException("probation=" + probation + " pushes (expected >= 1)");
    }
  }

  /** This plan with other clipping. */
  public GuardPlan with(Clipping other) {
    return new GuardPlan(normFactor, window, warmup, other, refusals, within, probation, outliers);
  }
}
