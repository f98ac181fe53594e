package org.estafette.lab.reproduce;

import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The time that a single worker needs to reach a loss, from runs of several lengths. */
final class Baseline {
  /** The best run of each duration. */
  private final NavigableMap<Double, VirtualRun> best = new TreeMap<>();

  void add(VirtualRun run) {
    best.merge(run.seconds(), run, (a, b) -> b.loss() < a.loss() ? b : a);
  }

  /** The best runs, from the shortest to the longest. */
  Collection<VirtualRun> runs() {
    return best.values();
  }

  /**
   * Interpolated between the runs, in the logarithm of time. Never extrapolated: the shortest and
   * the longest run are its limits.
   */
  double secondsTo(double loss) {
    VirtualRun before = null;
    for (VirtualRun run : best.values()) {
      if (!(run.loss() > loss)) {
        return before == null
            ? run.seconds()
            : between(before.seconds(), before.loss(), run.seconds(), run.loss(), loss);
      }
      before = run;
    }
    return best.lastKey();
  }

  /** The time to a loss that lies between those of a shorter and a longer run. */
  static double between(
      double shorter, double lossOfShorter, double longer, double lossOfLonger, double loss) {
    double share = (lossOfShorter - loss) / (lossOfShorter - lossOfLonger);
    return Double.isNaN(share) ? longer : shorter * Math.pow(longer / shorter, share);
  }
}
