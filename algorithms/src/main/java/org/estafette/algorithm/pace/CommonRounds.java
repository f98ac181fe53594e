package org.estafette.algorithm.pace;

import java.util.Locale;

/**
 * Who can take part in rounds that end for all at once. Such a round lasts at least one step of the
 * slowest worker, and the others learn less from each step the longer they go without merging.
 */
public final class CommonRounds {
  /**
   * No round is lengthened beyond so many of the fastest worker's steps, for any number of others.
   */
  public static final double MOST_STEPS = 8;

  /** The share of the progress for which rounds are not lengthened, unless one worker has half. */
  private static final double DISPENSABLE = 0.1;

  /** A step may end so many of the fastest worker's steps late, as no two machines are alike. */
  private static final double LATE = 0.25;

  /** A shorter step may only have waited for a core. */
  private static final double BRIEF_SECONDS = 0.1;

  /** What a step may take in the first rounds, while the worker's code is compiled. */
  private static final double COLD_SECONDS = 4;

  private static final int COLD_ROUNDS = 3;

  private CommonRounds() {}

  /**
   * The fewest steps per second with which a worker takes part.
   *
   * @param speeds in whole batches per second; at least one, in ascending order
   * @param parts into which a slow worker can cut a batch
   */
  public static double leastPace(double[] speeds, int parts) {
    double fastest = speeds[speeds.length - 1];
    int first = 0;
    while (speeds[first] * parts < fastest / MOST_STEPS) {
      first++;
    }
    // Both a worker's steps and their weight grow with its speed.
    double spare = 0;
    for (int i = first; i < speeds.length; i++) {
      spare += DISPENSABLE * speeds[i] * speeds[i];
    }
    for (double left = spare; speeds[first] * speeds[first] < Math.min(left, spare / 2); first++) {
      left -= speeds[first] * speeds[first];
    }
    return fastest / (steps(fastest, speeds[first] * parts) + LATE);
  }

  /** The fastest worker's steps in the shortest round that the slowest can take part in. */
  public static double steps(double fastest, double slowest) {
    return Math.max(1, Math.ceil(fastest / slowest - LATE));
  }

  /** Whether a step of so many seconds, after so many rounds, is proof that its machine is slow. */
  public static boolean isTelling(double seconds, long rounds) {
    return seconds > (rounds < COLD_ROUNDS ? COLD_SECONDS : BRIEF_SECONDS);
  }

  /** Tells a worker of that speed why it waits. */
  public static String whyTooSlow(double speed, double least, double fastest) {
    return String.format(
        Locale.ROOT,
        "its step takes %.1f times as long as the fastest worker's (expected at most %.1f), which"
            + " would slow down the others' learning; a GPU or more free cores would help",
        fastest / speed,
        fastest / least);
  }
}
