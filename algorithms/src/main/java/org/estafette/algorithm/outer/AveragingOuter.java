package org.estafette.algorithm.outer;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;

/**
 * Adds an exponential moving average of the parameters to any outer optimizer: e ← βₜe + (1 − βₜ)x
 * after each push. It reaches the quality of a decayed learning rate long before the schedule does,
 * and does not affect training.
 */
public final class AveragingOuter implements OuterOptimizer {
  /** The mean's name among the vectors to save. */
  public static final String AVERAGE = "average";

  private final OuterOptimizer delegate;
  private final double decay;
  private final FlatVector average;
  private final FlatVector[] one = new FlatVector[1];
  private final double[] weight = new double[1];

  public AveragingOuter(OuterOptimizer delegate, double decay, long length, Precision precision) {
    this.delegate = delegate;
    this.decay = decay;
    this.average = precision.zeros(length);
  }

  /** Takes pushes one by one, so that the mean does not depend on which of them were merged. */
  @Override
  public void apply(FlatVector parameters, FlatVector[] pushes, double[] weights, int count) {
    for (int j = 0; j < count; j++) {
      one[0] = pushes[j];
      weight[0] = weights[j];
      beforeStep(parameters);
      delegate.apply(parameters, one, weight, 1);
      updateAverage(parameters, delegate.counter());
    }
  }

  /** Lets the wrapped optimizer take one step, and updates the mean. */
  void follow(FlatVector parameters, Consumer<OuterOptimizer> step) {
    beforeStep(parameters);
    step.accept(delegate);
    updateAverage(parameters, delegate.counter());
  }

  OuterOptimizer delegate() {
    return delegate;
  }

  /** The mean begins with the parameters before the first step. */
  void beforeStep(FlatVector parameters) {
    if (delegate.counter() == 0) {
      updateAverage(parameters, 0);
    }
  }

  void updateAverage(FlatVector parameters, long t) {
    // The decay ramps up, or the first parameters would fade slowly.
    double kept = t == 0 ? 0 : Math.min(decay, (t + 1.0) / (t + 10.0));
    average.scale(kept);
    average.axpy(1 - kept, parameters);
  }

  @Override
  public long counter() {
    return delegate.counter();
  }

  @Override
  public SequencedMap<String, FlatVector> vectors() {
    SequencedMap<String, FlatVector> map = new LinkedHashMap<>(delegate.vectors());
    map.put(AVERAGE, average);
    return map;
  }

  @Override
  public void restoreCounter(long counter) {
    delegate.restoreCounter(counter);
  }

  @Override
  public int period() {
    return delegate.period();
  }

  @Override
  public double displacement(double weight) {
    return delegate.displacement(weight);
  }
}
