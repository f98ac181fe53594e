package org.estafette.methods.robust;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.AggregationProvider;
import org.estafette.memory.FlatVector;

/**
 * The median of each coordinate; for an even number of pushes, the mean of the middle two. Fewer
 * than half of the pushes cannot move a coordinate beyond those of the others.
 */
public record CoordinateMedian() implements Aggregation {
  @Override
  public void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count) {
    into.trimmedMean(deltas, count, (count - 1) / 2);
  }

  @Override
  public int least() {
    return 3;
  }

  @AutoService(AggregationProvider.class)
  public static final class Provider implements AggregationProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("median", "Median per coordinate.");
    }

    @Override
    public Aggregation create(OptionValues options) {
      return new CoordinateMedian();
    }
  }
}
