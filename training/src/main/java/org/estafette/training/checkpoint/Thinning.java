package org.estafette.training.checkpoint;

import java.util.List;

/**
 * Chooses which of a run's older checkpoints goes, so that the gaps between the others grow with
 * their age. Some are then recent enough to roll back to, and some reach far back into the run. Age
 * is counted in versions, so a pause does not change it.
 */
final class Thinning {
  private Thinning() {}

  /**
   * The index of the one whose neighbours are closest in the ratio of their ages.
   *
   * @param older their versions, newest first; at least one
   * @param newer the next version above them that stays
   * @param now the newest version
   */
  static int leastMissed(List<Long> older, long newer, long now) {
    int least = 0;
    double leastGap = Double.POSITIVE_INFINITY;
    for (int i = 0; i < older.size(); i++) {
      long above = i == 0 ? newer : older.get(i - 1);
      long below = i + 1 < older.size() ? older.get(i + 1) : 0;
      double gap = (now - below + 1.0) / (now - above + 1.0);
      if (gap < leastGap) {
        least = i;
        leastGap = gap;
      }
    }
    return least;
  }
}
