package org.estafette.algorithm.outer;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.algorithm.train.RoundStages;
import org.estafette.memory.FlatVector;

/**
 * Runs rounds of several stages: each push is the workers' answer to one of them, and only the last
 * moves the parameters, through the wrapped outer optimizer.
 */
public final class StagedOuter implements OuterOptimizer {
  private static final double[] ONE = {1};

  private final RoundStages stages;
  private final OuterOptimizer delegate;
  private final FlatVector[] result = new FlatVector[1];
  private long counter;

  /** Starts at stage 0 of the first round. */
  public StagedOuter(RoundStages stages, OuterOptimizer delegate) {
    this.stages = stages;
    this.delegate = delegate;
  }

  /** The stage that the next push answers. */
  public int stage() {
    return (int) (counter % stages.count());
  }

  /** The vector sent to the workers at the current stage. */
  public FlatVector question(FlatVector parameters) {
    int stage = stage();
    return stage == 0 ? parameters : stages.broadcast(stage);
  }

  /** Local steps that the current stage is charged. */
  public int steps(int localSteps) {
    return stages.steps(stage(), localSteps);
  }

  /** Aborts the round; the next push is the answer to stage 0. */
  public void restart() {
    counter -= stage();
  }

  @Override
  public void apply(FlatVector parameters, FlatVector[] pushes, double[] weights, int count) {
    for (int j = 0; j < count; j++) {
      int stage = stage();
      long round = counter / stages.count();
      pushes[j].scale(weights[j]);
      result[0] = stages.reduce(stage, round, parameters, pushes[j]);
      counter++;
      if (stage == stages.count() - 1) {
        delegate.apply(parameters, result, ONE, 1);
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
    map.putAll(stages.vectors());
    return map;
  }

  @Override
  public void restoreCounter(long saved) {
    counter = saved;
    delegate.restoreCounter(saved / stages.count());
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
