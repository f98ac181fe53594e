package org.estafette.training.validation;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Tests at the 5 % level whether chance could explain how two models differ on the same data. */
final class PairedTests {
  private PairedTests() {}

  /**
   * For marks of answers, of which NaN is left out: McNemar's exact test if they are 0 or 1, else
   * Student's.
   */
  static boolean marksWithinChance(List<Double> before, List<Double> after) {
    double[] changes =
        IntStream.range(0, Math.min(before.size(), after.size()))
            .mapToDouble(i -> after.get(i) - before.get(i))
            .filter(d -> !Double.isNaN(d))
            .toArray();
    long sizes = Arrays.stream(changes).filter(d -> d != 0).map(Math::abs).distinct().count();
    return sizes <= 1 || Arrays.stream(changes).anyMatch(Double::isInfinite)
        ? signsWithinChance(changes)
        : meanWithinChance(changes);
  }

  /** A batch is a mean of many terms, so even a few that all improve are evidence enough. */
  static boolean lossesWithinChance(List<BatchScore> before, List<BatchScore> after) {
    double[] changes =
        IntStream.range(0, Math.min(before.size(), after.size()))
            .mapToDouble(i -> after.get(i).weight() * (after.get(i).loss() - before.get(i).loss()))
            .filter(Double::isFinite)
            .toArray();
    return Arrays.stream(changes).anyMatch(d -> d > 0) && meanWithinChance(changes);
  }

  private static boolean signsWithinChance(double[] changes) {
    long gains = Arrays.stream(changes).filter(d -> d > 0).count();
    long changed = Arrays.stream(changes).filter(d -> d != 0).count();
    double logTerm = -changed * Math.log(2);
    double tail = 0;
    for (int k = 0; k <= Math.min(gains, changed - gains); k++) {
      tail += Math.exp(logTerm);
      logTerm += Math.log((changed - k) / (k + 1.0));
    }
    return 2 * tail > 0.05;
  }

  private static boolean meanWithinChance(double[] changes) {
    int n = changes.length;
    if (n < 2) {
      return true;
    }
    double mean = Arrays.stream(changes).sum() / n;
    double variance = Arrays.stream(changes).map(d -> (d - mean) * (d - mean)).sum() / (n - 1);
    return Math.abs(mean) <= criticalT(n - 1) * Math.sqrt(variance / n);
  }

  /** Within 1 %, by the expansion of Abramowitz and Stegun 26.7.5. */
  private static double criticalT(int freedom) {
    double x = 1.0 / freedom;
    return freedom == 1 ? 12.71 : 1.96 + x * (2.372 + x * (2.823 + x * (2.556 + x * 1.59)));
  }
}
