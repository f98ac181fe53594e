package org.estafette.algorithm.robust;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.FlatVector;

/** Σ weight·Δ: a single faulty push can move it arbitrarily far. */
public record Mean() implements Aggregation {
  @Override
  public void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count) {
    into.weightedSum(deltas, weights, count);
  }

  @AutoService(AggregationProvider.class)
  public static final class Provider implements AggregationProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("mean", "Tolerates no faulty push.");
    }

    @Override
    public Aggregation create(OptionValues options) {
      return new Mean();
    }
  }
}
