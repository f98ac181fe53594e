package org.estafette.methods.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Momentum;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Float64Vector;
import org.junit.jupiter.api.Test;

class ResidualSgdTest {
  private static final double SHARE = 0.3;

  private static ReferenceTrainer trainer(InnerOptimizer optimizer) {
    return new ReferenceTrainer(
        2,
        (shard, step, x, gradient) -> {
          gradient.set(0, 3 * x.get(0) + Math.sin(step));
          gradient.set(1, x.get(1) - x.get(0));
          return 0;
        },
        step -> 0.1,
        optimizer);
  }

  /** The parameters after the given steps from (1, 2). */
  private static Float64Vector after(InnerOptimizer optimizer, int steps) {
    ReferenceTrainer trainer = trainer(optimizer);
    Float64Vector x = Float64Vector.of(1, 2);
    trainer.load(x);
    trainer.train(new TrainOrder(steps, 0, 0, 0, 1), () -> false);
    Float64Vector delta = Float64Vector.zeros(2);
    trainer.pseudoGradient(delta);
    x.axpy(-1, delta);
    return x;
  }

  @Test
  void shouldBeTheRunningMeanOfPlainMomentum() {
    Float64Vector mean = Float64Vector.of(1, 2);
    for (int steps = 1; steps <= 20; steps++) {
      Float64Vector plain = after(new Momentum(0.9, false, 0), steps);
      mean.scale(1 - SHARE);
      mean.axpy(SHARE, plain);
      Float64Vector x = after(new ResidualSgd(SHARE, 0.9, 0), steps);
      assertThat(x.get(0)).isCloseTo(mean.get(0), within(1e-12));
      assertThat(x.get(1)).isCloseTo(mean.get(1), within(1e-12));
    }
  }

  @Test
  void shouldKeepItsResidualFromRoundToRound() {
    ReferenceTrainer trainer = trainer(new ResidualSgd(SHARE, 0.9, 0));
    Float64Vector x = Float64Vector.of(1, 2);
    Float64Vector delta = Float64Vector.zeros(2);
    for (int round = 0; round < 4; round++) {
      trainer.load(x);
      trainer.train(new TrainOrder(5, 0, 5 * round, 0, 1), () -> false);
      trainer.pseudoGradient(delta);
      x.axpy(-1, delta);
    }
    Float64Vector whole = after(new ResidualSgd(SHARE, 0.9, 0), 20);
    assertThat(x.get(0)).isCloseTo(whole.get(0), within(1e-12));
    assertThat(x.get(1)).isCloseTo(whole.get(1), within(1e-12));
  }
}
