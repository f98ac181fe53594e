package org.estafette.methods.robust;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.AggregationProvider;
import org.estafette.memory.FlatVector;

/**
 * The radial-directional mean of Decoupled DiLoCo (arXiv 2604.21428): the mean direction with the
 * mean length.
 *
 * <pre>
 * Σ w‖Δ‖ · φ(Σ w·φ(Δ)),  φ(v) = v/‖v‖
 * </pre>
 *
 * The mean of nearly orthogonal pushes gets shorter the more there are; this one does not, so that
 * the outer learning rate need not follow the number of workers.
 */
public record RadialMean() implements Aggregation {
  /** Vectors with a smaller norm are treated as zero. */
  private static final double SHORTEST = 1e-12;

  @Override
  public void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count) {
    into.fill(0);
    double length = 0;
    for (int j = 0; j < count; j++) {
      double norm = Math.sqrt(deltas[j].squaredNorm());
      length += weights[j] * norm;
      if (norm >= SHORTEST) {
        into.axpy(weights[j] / norm, deltas[j]);
      }
    }
    double direction = Math.sqrt(into.squaredNorm());
    into.scale(direction >= SHORTEST ? length / direction : 0);
  }

  @AutoService(AggregationProvider.class)
  public static final class Provider implements AggregationProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "radial-mean", "Mean direction with mean length: no shorter steps with more workers.");
    }

    @Override
    public Aggregation create(OptionValues options) {
      return new RadialMean();
    }
  }
}
