package org.estafette.algorithm.outer;

import org.apiguardian.api.API;

/**
 * Weights pushes by their staleness τ. A pure function, so that drivers, merged passes and traces
 * agree.
 */
@API(status = API.Status.STABLE)
public interface StalenessPolicy {
  /**
   * Factor on a push of staleness τ; NaN if the push is too stale and must be refused.
   *
   * @param staleness τ = version when applied − version when pulled, ≥ 0
   */
  double factor(long staleness);

  /** Factor 1 for every push. */
  record Constant() implements StalenessPolicy {
    @Override
    public double factor(long staleness) {
      return 1;
    }
  }

  /** (1 + τ)^−exponent. */
  record Polynomial(double exponent) implements StalenessPolicy {
    @Override
    public double factor(long staleness) {
      return Math.pow(1.0 + staleness, -exponent);
    }
  }

  /**
   * (M + 1)/(M + 1 + τ): hardly less than 1 up to a critical delay M, beyond which the largest
   * stable learning rate falls with the delay (Stich et al., arXiv 2103.02351).
   */
  record Critical(double delay) implements StalenessPolicy {
    @Override
    public double factor(long staleness) {
      return (delay + 1) / (delay + 1 + staleness);
    }
  }

  /** Refuses pushes with τ > max; uses {@code within} for the others. */
  record Threshold(long max, StalenessPolicy within) implements StalenessPolicy {
    @Override
    public double factor(long staleness) {
      return staleness > max ? Double.NaN : within.factor(staleness);
    }
  }
}
