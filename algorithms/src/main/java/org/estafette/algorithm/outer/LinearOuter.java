package org.estafette.algorithm.outer;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.apiguardian.api.API;
import org.estafette.kernel.LinearStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/** A linear rule with its momentum and buffer vectors. */
@API(status = API.Status.STABLE)
public final class LinearOuter implements OuterOptimizer {
  static final String MOMENTUM = "momentum";
  static final String BUFFER = "buffer";

  private final OuterRule rule;
  private final @Nullable FlatVector momentum;
  private final @Nullable FlatVector buffer;
  private LinearStep[] steps = new LinearStep[1];
  private long counter;

  /** For vectors of {@code length} elements; momentum and buffer start at 0. */
  public LinearOuter(OuterRule rule, long length, Precision precision) {
    this.rule = rule;
    this.momentum = rule.keepsMomentum() ? precision.zeros(length) : null;
    this.buffer = rule.keepsBuffer() ? precision.zeros(length) : null;
  }

  @Override
  public void apply(FlatVector parameters, FlatVector[] pushes, double[] weights, int count) {
    if (steps.length < count) {
      steps = new LinearStep[count];
    }
    for (int j = 0; j < count; j++) {
      steps[j] = rule.step(counter + j, weights[j]);
    }
    parameters.linearSteps(momentum, buffer, pushes, steps, count);
    counter += count;
  }

  OuterRule rule() {
    return rule;
  }

  /** Whether its steps only subtract a multiple of the push. */
  public boolean isPlain() {
    return momentum == null && buffer == null;
  }

  /**
   * Counts a step of a {@linkplain #isPlain plain} rule, and returns the multiple of the push that
   * the caller must subtract.
   */
  public double plainStep(double weight) {
    return rule.step(counter++, weight).fromGradient();
  }

  @Override
  public long counter() {
    return counter;
  }

  @Override
  public SequencedMap<String, FlatVector> vectors() {
    SequencedMap<String, FlatVector> map = new LinkedHashMap<>();
    if (momentum != null) {
      map.put(MOMENTUM, momentum);
    }
    if (buffer != null) {
      map.put(BUFFER, buffer);
    }
    return map;
  }

  @Override
  public void restoreCounter(long counter) {
    this.counter = counter;
  }

  @Override
  public int period() {
    return rule.period();
  }

  @Override
  public double displacement(double weight) {
    return rule.displacement(weight);
  }
}
