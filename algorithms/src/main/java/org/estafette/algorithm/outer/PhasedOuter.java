package org.estafette.algorithm.outer;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.algorithm.train.RoundStages;
import org.estafette.memory.FlatVector;

/**
 * Runs rounds of several phases: each push is the workers' answer to one of them, and only the last
 * moves the parameters, through the wrapped outer optimizer.
 */
public final class PhasedOuter implements OuterOptimizer {
  private static final double[] ONE = {1};

  private final RoundStages phases;
  private final OuterOptimizer delegate;
  private final FlatVector[] result = new FlatVector[1];
  private long counter;

  public PhasedOuter(RoundStages phases, OuterOptimizer delegate) {
    this.phases = phases;
    this.delegate = delegate;
  }

  /** The phase that the next push answers. */
  public int phase() {
    return (int) (counter % phases.count());
  }

  /** The vector sent to the workers at the current phase. */
  public FlatVector question(FlatVector parameters) {
    int phase = phase();
    return phase == 0 ? parameters : phases.broadcast(phase);
  }

  /** Local steps that the current phase is charged. */
  public int steps(int localSteps) {
    return phases.steps(phase(), localSteps);
  }

  /** Aborts the round; the next push is the answer to phase 0. */
  public void restart() {
    counter -= phase();
  }

  @Override
  public void apply(FlatVector parameters, FlatVector[] pushes, double[] weights, int count) {
    for (int j = 0; j < count; j++) {
      int phase = phase();
      long round = counter / phases.count();
      pushes[j].scale(weights[j]);
      result[0] = phases.reduce(phase, round, parameters, pushes[j]);
      counter++;
      if (phase == phases.count() - 1) {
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
    map.putAll(phases.vectors());
    return map;
  }

  @Override
  public void restoreCounter(long saved) {
    counter = saved;
    delegate.restoreCounter(saved / phases.count());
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
