package org.estafette.methods.codec;

import java.util.Arrays;
import org.estafette.notice.Require;

/**
 * Levels for unbiased rounding, fitted to the distribution of the values: ORQ (arXiv 2002.11082).
 *
 * <p>The first and the last level are the smallest and the largest value. Between levels a and b,
 * the error of values v that are rounded up or down at random is minimized by a level m for which
 *
 * <pre>
 * number of v ≥ m  =  Σ (v − a)/(b − a),  both over a ≤ v ≤ b
 * </pre>
 *
 * Intervals are split recursively until there are enough levels.
 */
public final class OrqLevels {
  private final double[] levels;

  /**
   * Creates the levels; call {@link #fit} before use.
   *
   * @param count 3, 5, 9 and so on: a power of two plus one
   */
  public OrqLevels(int count) {
    Require.argument(
        count >= 3 && Integer.bitCount(count - 1) == 1, "levels=%s (expected 3, 5, 9 …)", count);
    this.levels = new double[count];
  }

  /**
   * Fits the levels to values.
   *
   * @param values the first {@code n} are used, and sorted in place
   */
  public void fit(double[] values, int n) {
    Arrays.sort(values, 0, n);
    levels[0] = values[0];
    levels[levels.length - 1] = values[n - 1];
    halve(values, 0, n - 1, 0, levels.length - 1);
  }

  /** Sets the levels between two that are the values at {@code from} and {@code to}. */
  private void halve(double[] sorted, int from, int to, int lower, int upper) {
    if (upper - lower < 2) {
      return;
    }
    double a = levels[lower];
    double b = levels[upper];
    double sum = 0;
    for (int i = from; i <= to && a < b; i++) {
      sum += (sorted[i] - a) / (b - a);
    }
    int middle = (lower + upper) / 2;
    int split = a < b ? to + 1 - (int) Math.max(1, Math.rint(sum)) : from;
    levels[middle] = sorted[split];
    // Equal values belong to both sides.
    int last = split;
    while (last < to && sorted[last + 1] == sorted[split]) {
      last++;
    }
    int first = split;
    while (first > from && sorted[first - 1] == sorted[split]) {
      first--;
    }
    halve(sorted, from, last, lower, middle);
    halve(sorted, first, to, middle, upper);
  }

  /** The level with that index. */
  public double level(int number) {
    return levels[number];
  }

  /**
   * The index of a level adjacent to a value.
   *
   * @param value between the first and the last level
   * @param uniform in [0, 1): at random for unbiased rounding, ½ for the nearest level
   */
  public int round(double value, double uniform) {
    int below = 0;
    while (below < levels.length - 2 && levels[below + 1] <= value) {
      below++;
    }
    double width = levels[below + 1] - levels[below];
    return uniform * width < value - levels[below] ? below + 1 : below;
  }
}
