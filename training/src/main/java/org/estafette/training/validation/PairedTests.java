package org.estafette.training.validation;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.hipparchus.distribution.continuous.TDistribution;
import org.hipparchus.distribution.discrete.BinomialDistribution;

/** Tests at the 5 % level whether chance could explain how two models differ on the same data. */
final class PairedTests {
  private static final double LEVEL = 0.05;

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
    int gains = (int) Arrays.stream(changes).filter(d -> d > 0).count();
    int changed = (int) Arrays.stream(changes).filter(d -> d != 0).count();
    int rarer = Math.min(gains, changed - gains);
    return 2 * new BinomialDistribution(changed, 0.5).cumulativeProbability(rarer) > LEVEL;
  }

  private static boolean meanWithinChance(double[] changes) {
    int n = changes.length;
    if (n < 2) {
      return true;
    }
    double critical = new TDistribution(n - 1).inverseCumulativeProbability(1 - LEVEL / 2);
    double mean = Arrays.stream(changes).sum() / n;
    double variance = Arrays.stream(changes).map(d -> (d - mean) * (d - mean)).sum() / (n - 1);
    return Math.abs(mean) <= critical * Math.sqrt(variance / n);
  }
}
