package org.estafette.algorithm.robust;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;

/**
 * The buffered rules (FedBuff, buffered Nesterov) with a robust aggregate in place of the mean: N
 * weighted pushes are kept, then their aggregate makes one step of the wrapped rule; the parameters
 * do not change in between. Takes N vectors of memory.
 */
public final class RobustBuffer implements OuterOptimizer {
  private final OuterOptimizer delegate;
  private final Aggregation aggregation;
  private final FlatVector[] buffer;
  private final FlatVector[] aggregate;
  private final double[] one = {1};
  private final double[] weights;
  private long counter;

  /**
   * @param delegate takes each aggregate as one push
   * @param period N, pushes per aggregate
   */
  public RobustBuffer(
      OuterOptimizer delegate, Aggregation aggregation, int period, long length, Precision p) {
    this.delegate = delegate;
    this.aggregation = aggregation;
    this.buffer = new FlatVector[period];
    Arrays.setAll(buffer, i -> p.zeros(length));
    this.aggregate = new FlatVector[] {p.zeros(length)};
    this.weights = new double[period];
  }

  @Override
  public void apply(FlatVector parameters, FlatVector[] pushes, double[] factors, int count) {
    for (int j = 0; j < count; j++) {
      FlatVector slot = buffer[(int) (counter % buffer.length)];
      slot.copyFrom(pushes[j]);
      slot.scale(factors[j]);
      counter++;
      if (counter % buffer.length == 0) {
        Arrays.fill(weights, 1.0 / buffer.length);
        aggregation.aggregate(aggregate[0], buffer, weights, buffer.length);
        delegate.apply(parameters, aggregate, one, 1);
      }
    }
  }

  @Override
  public long counter() {
    return counter;
  }

  @Override
  public SequencedMap<String, FlatVector> vectors() {
    SequencedMap<String, FlatVector> map = new LinkedHashMap<>(delegate.vectors());
    for (int i = 0; i < buffer.length; i++) {
      map.put("buffered-" + i, buffer[i]);
    }
    return map;
  }

  @Override
  public void restoreCounter(long saved) {
    counter = saved;
    delegate.restoreCounter(saved / buffer.length);
  }

  @Override
  public int period() {
    return buffer.length;
  }

  @Override
  public double displacement(double weight) {
    return delegate.displacement(weight) / buffer.length;
  }
}
