package org.example;

import com.google.auto.service.AutoService;
import java.util.Arrays;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.AggregationProvider;

/** An aggregation rule that keeps only the first push of a round. */
@AutoService(AggregationProvider.class)
public final class FirstPush implements AggregationProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("first", "The first push of the round.");
  }

  @Override
  public Aggregation create(OptionValues options) {
    return (into, deltas, weights, count) -> {
      Arrays.fill(weights, 0, count, 0);
      weights[0] = 1;
      into.copyFrom(deltas[0]);
    };
  }
}
