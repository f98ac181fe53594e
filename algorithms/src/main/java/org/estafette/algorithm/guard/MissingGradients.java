package org.estafette.algorithm.guard;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Finds a worker whose rewards are always equal while the others' differ. A machine that writes
 * nonsense gets no reward and so pushes valid zeros, which would use up its share of the problems.
 *
 * <p>All workers draw from the same problems, so chance alone should decide whose steps have a
 * gradient. Fisher's exact test says how likely it is that the others got all of them. A round does
 * not tell how many of its steps had one, so the test assumes what favours the worker.
 *
 * <p>A step with fewer problems lacks a gradient more often. So the test divides all steps into
 * trials of the size of the smallest one.
 */
public final class MissingGradients {
  /** Low, because every round without a gradient is tested. */
  private static final double SIGNIFICANCE = 1e-6;

  private final Map<PeerId, Streak> streaks = new HashMap<>();

  /** A worker's consecutive rounds without a gradient, and what the others did meanwhile. */
  private static final class Streak {
    final long firstVersion;
    long rounds;
    long otherGradients;

    /** The problems of one step of each of the rounds, counted in whole batches. */
    double ownBatches;

    double otherBatches;
    double smallestShare = 1;

    Streak(long firstVersion) {
      this.firstVersion = firstVersion;
    }

    boolean isSignificant() {
      double others = otherBatches / smallestShare;
      // The worker's trials are capped at the others', because further ones may have come after the
      // task was learned.
      double own = Math.min(ownBatches / smallestShare, others);
      double chance = 1;
      for (long i = 0; i < otherGradients && chance >= SIGNIFICANCE; i++) {
        chance *= (others - i) / (others + own - i);
      }
      return chance < SIGNIFICANCE;
    }
  }

  public void forget(PeerId worker) {
    streaks.remove(worker);
  }

  /**
   * Records a round, and says why it should have had a gradient; null if it need not.
   *
   * @param share of a whole batch that each of its steps had
   */
  public @Nullable String check(Header push, RoundReport report, double share) {
    if (!report.withoutGradient()) {
      streaks.remove(push.sender());
      return null;
    }
    Streak streak = streaks.computeIfAbsent(push.sender(), _ -> new Streak(push.version()));
    streak.rounds++;
    streak.ownBatches += share;
    streak.smallestShare = Math.min(streak.smallestShare, share);
    return streak.isSignificant()
        ? Texts.format(
            "its answers had equal rewards in %s rounds in a row (expected some to differ, as in %s"
                + " rounds of the others)",
            streak.rounds, streak.otherGradients)
        : null;
  }

  /** Records a round with which the other workers are compared. */
  public void accepted(Header push, RoundReport report, double share) {
    for (Map.Entry<PeerId, Streak> entry : streaks.entrySet()) {
      Streak streak = entry.getValue();
      // Rounds on an older model do not count, since that model may have had more to learn.
      if (!entry.getKey().equals(push.sender()) && push.version() >= streak.firstVersion) {
        streak.otherBatches += report.steps() * share;
        streak.smallestShare = Math.min(streak.smallestShare, share);
        streak.otherGradients += report.withoutGradient() ? 0 : 1;
      }
    }
  }
}
