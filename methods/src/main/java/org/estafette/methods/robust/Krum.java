package org.estafette.methods.robust;

import com.google.auto.service.AutoService;
import java.util.Arrays;
import java.util.Optional;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.AggregationProvider;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Require;

/**
 * Krum and multi-Krum (Blanchard et al., "Machine Learning with Adversaries", NeurIPS 2017): each
 * push is scored by the sum of its squared distances to its n − f − 2 nearest neighbours, and the
 * best one is taken, or the mean of the m best. Tolerates f Byzantine pushes if n ≥ 2f + 3.
 *
 * <p>If workers are missing, f is lowered to what n tolerates. Two pushes are averaged, since
 * neither can be identified as faulty.
 */
public final class Krum implements Aggregation {
  private final int byzantine;
  private final int keep;
  private double[] gram = {};
  private double[] scores = {};
  private double[] distances = {};

  /**
   * @param byzantine f, the number of faulty pushes to tolerate
   * @param keep m, pushes whose mean is taken; 1 for Krum, 0 for n − f − 2
   * @throws IllegalArgumentException if either is negative
   */
  public Krum(int byzantine, int keep) {
    Require.argument(
        byzantine >= 0 && keep >= 0, "byzantine=%s, keep=%s (expected >= 0)", byzantine, keep);
    this.byzantine = byzantine;
    this.keep = keep;
  }

  /** Minimum number of pushes to tolerate f faulty ones: 2f + 3. */
  static int minPushes(int byzantine) {
    return 2 * byzantine + 3;
  }

  @Override
  public int least() {
    return Math.max(minPushes(byzantine), keep + byzantine + 2);
  }

  @Override
  public void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count) {
    if (count < 3) {
      Arrays.fill(weights, 0, count, 1.0 / count);
      into.weightedSum(deltas, weights, count);
      return;
    }
    int f = Math.min(byzantine, (count - 3) / 2);
    int neighbours = count - f - 2;
    int taken = keep == 0 ? neighbours : Math.min(keep, neighbours);
    score(into, deltas, count, neighbours);
    Arrays.fill(weights, 0, count, 0);
    for (int i = 0; i < taken; i++) {
      int best = 0;
      for (int j = 1; j < count; j++) {
        best = scores[j] < scores[best] ? j : best;
      }
      weights[best] = 1.0 / taken;
      scores[best] = Double.POSITIVE_INFINITY;
    }
    into.weightedSum(deltas, weights, count);
  }

  private void score(FlatVector any, FlatVector[] deltas, int count, int neighbours) {
    if (gram.length < count * count) {
      gram = new double[count * count];
      scores = new double[count];
      distances = new double[count];
    }
    any.gram(deltas, count, gram);
    for (int i = 0; i < count; i++) {
      int others = 0;
      for (int j = 0; j < count; j++) {
        if (j != i) {
          // ‖a − b‖² by ‖a‖² + ‖b‖² − 2ab; rounding may make it slightly negative.
          double squared = gram[i * count + i] + gram[j * count + j] - 2 * gram[i * count + j];
          distances[others++] = Math.max(0, squared);
        }
      }
      Arrays.sort(distances, 0, others);
      scores[i] = 0;
      for (int j = 0; j < neighbours; j++) {
        scores[i] += distances[j];
      }
    }
  }

  @Override
  public String toString() {
    return "Krum[byzantine=" + byzantine + ", keep=" + keep + "]";
  }

  private static final Option<Integer> BYZANTINE =
      Option.integer(
          "byzantine", 1, Range.atLeast(0), "f: faulty pushes to tolerate, of at least 2f + 3.");

  @AutoService(AggregationProvider.class)
  public static final class Provider implements AggregationProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("krum", "The push closest to the others.", BYZANTINE);
    }

    @Override
    public Aggregation create(OptionValues options) {
      return new Krum(options.get(BYZANTINE), 1);
    }
  }

  @AutoService(AggregationProvider.class)
  public static final class MultiProvider implements AggregationProvider {
    private static final Option<Optional<Integer>> KEEP =
        Option.integer(
                "keep", 1, Range.atLeast(1), "m: pushes to average. \"auto\": all but f + 2.")
            .or("auto");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "multi-krum", "Mean of the pushes closest to the others.", BYZANTINE, KEEP);
    }

    @Override
    public Aggregation create(OptionValues options) {
      return new Krum(options.get(BYZANTINE), options.get(KEEP).orElse(0));
    }
  }
}
