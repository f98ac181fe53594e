package org.estafette.algorithm.pace;

/**
 * How many slow workers a short run has use for. Each further one shortens the run, until their
 * steps all begin at a few early models, and use up the data without building on each other.
 */
public final class CrowdLimit {
  /** The fewest steps that a slow worker must take in the whole run. */
  private static final int LEAST_STEPS = 16;

  /** So few workers cannot crowd out the fastest. */
  public static final int FEW = 8;

  /** Tells a worker beyond the limit why it waits. */
  public static final String REASON =
      "the run is too short for so many slow workers (expected at least "
          + LEAST_STEPS
          + " steps for each); a smaller --batch or more data would help";

  private CrowdLimit() {}

  /** A speed by which equal workers differ, so that only some of them need to wait. */
  public static double ranked(double speed, int slot) {
    return speed * (1 - 1e-9 * slot);
  }

  /**
   * The speed that only the {@link #FEW} fastest have; the speeds are as for {@link #leastSpeed}.
   */
  public static double ofFew(double[] speeds) {
    return speeds.length > FEW ? speeds[speeds.length - FEW] : 0;
  }

  /**
   * The speed below which a worker waits; 0 if the run has use for all.
   *
   * @param speeds {@link #ranked}, in whole batches per second and ascending order
   * @param parts into which a slow worker can cut a batch
   * @param batches of the whole run
   */
  public static double leastSpeed(double[] speeds, int parts, long batches) {
    double together = 0;
    for (int i = speeds.length - 1; i >= 0 && speeds[i] > 0; i--) {
      together += speeds[i];
      double pace = speeds[i] * parts;
      if (speeds.length - i > FEW
          && pace < speeds[speeds.length - 1] / 2
          && pace * batches / together < LEAST_STEPS) {
        return (speeds[i] + speeds[i + 1]) / 2;
      }
    }
    return 0;
  }
}
