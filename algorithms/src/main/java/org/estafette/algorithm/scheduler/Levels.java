package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.SHARE_OF_COPIES;
import static org.estafette.algorithm.scheduler.Constants.USUAL_CYCLES;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.Level;

/** The compression levels among which a {@link Link} chooses, from the most bytes to the fewest. */
final class Levels {
  /**
   * In short rounds, the bits fall to one before any fragments are sent. Float32 is no choice,
   * because a worker that has compressed must still send its accumulated error.
   */
  static final List<Level> SHORT =
      List.of(
          new Level(8, 1), new Level(4, 1), new Level(2, 1), new Level(1, 1), Level.QUARTER_BIT);

  private Levels() {}

  /**
   * In {@link LongRounds}, the bits fall to two, and the fragments then get smaller, because a late
   * update in one bit teaches less than the same bytes in a longer cycle with momentum.
   *
   * @param cycle the steps in which each fragment should be sent once. It grows until the copies
   *     cost little
   * @param copies the seconds that a worker's copies of a whole model take
   * @param round the seconds of a round, in which one fragment travels
   */
  static List<Level> ofLongRounds(RoundPlan run, double cycle, double copies, double round) {
    double step = run.fastestStep();
    double steps =
        Math.max(cycle, Math.min(copies / SHARE_OF_COPIES / step, run.runSteps() / USUAL_CYCLES));
    // The factor rounds to the nearest power of two.
    int fewest =
        Integer.highestOneBit(
            (int) Math.clamp(Math.sqrt(2) * steps * step / round, 2, Level.MOST_FRAGMENTS));
    List<Level> levels = new ArrayList<>(List.of(new Level(8, fewest), new Level(4, fewest)));
    for (int count = fewest; count <= Level.MOST_FRAGMENTS; count *= 2) {
      levels.add(new Level(2, count));
    }
    return levels;
  }
}
