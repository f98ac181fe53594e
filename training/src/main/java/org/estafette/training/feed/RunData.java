package org.estafette.training.feed;

/**
 * What follows from a run's data, for a node that has other data and so cannot find it out.
 *
 * @param preferences whether it is pairs of a chosen and a rejected answer, which decides the loss
 * @param steps the run's length in local steps, over which the learning rate falls
 * @param shared see {@link Feed#shared}
 */
public record RunData(boolean preferences, long steps, boolean shared) {
  /** Refuses a run without steps. */
  public RunData {
    if (steps < 1) {
      throw new IllegalArgumentException("steps=" + steps + " (expected >= 1)");
    }
  }

  /** Of a node that has the run's data. */
  public static RunData of(Feed feed) {
    return new RunData(
        Feed.isPreferences(feed.dataset()), Math.max(1, feed.budget().steps()), feed.shared());
  }
}
