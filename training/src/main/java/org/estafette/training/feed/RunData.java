package org.estafette.training.feed;

import org.estafette.notice.Require;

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
    Require.argument(steps >= 1, "steps=%s (expected >= 1)", steps);
  }

  /** Of a node that has the run's data. */
  public static RunData of(Feed feed) {
    return new RunData(
        Feed.isPreferences(feed.dataset()), Math.max(1, feed.budget().steps()), feed.shared());
  }
}
