package org.estafette.simulation;

import org.estafette.notice.Require;

/** How long a worker's local steps take, in virtual seconds. A pure function. */
@FunctionalInterface
public interface StepTime {
  /** Seconds that {@code steps} local steps of round {@code round} take. */
  double seconds(long round, int steps);

  /** The share of a step's time that a smaller batch does not save. */
  default double fixedShare() {
    return 0;
  }

  /** These times, of which that share does not depend on the batch. */
  default StepTime withFixedShare(double share) {
    StepTime whole = this;
    return new StepTime() {
      @Override
      public double seconds(long round, int steps) {
        return whole.seconds(round, steps);
      }

      @Override
      public double fixedShare() {
        return share;
      }
    };
  }

  static StepTime constant(double secondsPerStep) {
    Require.argument(secondsPerStep > 0, "secondsPerStep=%s (expected > 0)", secondsPerStep);
    return (round, steps) -> steps * secondsPerStep;
  }
}
