package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.algorithm.server.TwoWorkers.BAD;
import static org.estafette.algorithm.server.TwoWorkers.GOOD;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.StepScale;
import org.junit.jupiter.api.Test;

/** A server judges pushes by what it knows of the learning rate and the optimizer. */
class StepScaleTest {
  private static TwoWorkers run(LearningRate rate, StepScale scale) {
    return new TwoWorkers(TwoWorkers.plan(1000, true).with(rate, scale), false);
  }

  @Test
  void theBoundShouldFallAndRiseWithTheSchedule() {
    try (TwoWorkers run = run(t -> t < 21 ? 1 : t < 25 ? 0.01 : 100, StepScale.PROPORTIONAL)) {
      run.train(10);
      run.push(GOOD, 1);
      assertThat(run.push(GOOD, 1)).isEqualTo(Refusal.NORM_TOO_LARGE);
      for (int i = 0; i < 4; i++) {
        assertThat(run.push(GOOD, 0.01)).isNull();
      }
      assertThat(run.push(GOOD, 100)).isNull();
    }
  }

  @Test
  void aResumedServerShouldFollowTheScheduleToo() {
    LearningRate falling = t -> t < 20 ? 1 : 0.01;
    try (TwoWorkers run = run(falling, StepScale.PROPORTIONAL);
        TwoWorkers resumed = run(falling, StepScale.PROPORTIONAL)) {
      run.train(10);
      resumed.train(10);
      resumed.rig.server.restore(run.rig.server.state());
      resumed.push(GOOD, 0.01);
      assertThat(resumed.push(GOOD, 1)).isEqualTo(Refusal.NORM_TOO_LARGE);
    }
  }

  @Test
  void theScheduleShouldNotCountAfterTheRunWasMadeLonger() {
    try (TwoWorkers run = run(t -> t < 20 ? 1 : 0, StepScale.PROPORTIONAL)) {
      run.train(10);
      run.rig.server.budget(2000);
      run.train(5);
      assertThat(run.rig.effects.decisions(Decision.Refused.class)).isEmpty();
    }
  }

  @Test
  void adamsFirstPushShouldBeBoundedByItsRate() {
    try (TwoWorkers run = run(LearningRate.constant(0.003), StepScale.NORMALIZED)) {
      for (int i = 0; i < 50; i++) {
        assertThat(run.push(BAD, 3)).isEqualTo(Refusal.NORM_TOO_LARGE);
      }
      assertThat(run.rig.effects.decisions(Decision.Refused.class).getFirst().detail())
          .endsWith("(expected at most 0.1559 at the run's learning rate of 0.00300)");
      assertThat(run.push(GOOD, 0.003)).isNull();
    }
  }

  @Test
  void aFreshAdamShouldPassBesideOneWhoseStepsHaveShrunk() {
    try (TwoWorkers run = run(LearningRate.constant(1), StepScale.NORMALIZED)) {
      for (int i = 0; i < 20; i++) {
        run.push(0, 0.001);
      }
      for (int i = 0; i < 10; i++) {
        assertThat(run.push(1, 0.9)).isNull();
      }
      assertThat(run.rig.effects.decisions(Decision.Outlier.class)).isEmpty();
    }
  }

  @Test
  void pushesOfZerosShouldNotCountAsTrained() {
    try (TwoWorkers run = run(LearningRate.constant(1), StepScale.NORMALIZED)) {
      for (int i = 0; i < 36; i++) {
        assertThat(run.push(BAD, 0)).isEqualTo(Refusal.ONLY_ZEROS);
        assertThat(run.push(GOOD, 1)).isNull();
      }
      assertThat(run.rig.server.state().localSteps()).isEqualTo(36);
      assertThat(run.quarantined()).containsExactly(BAD);
    }
  }

  @Test
  void zerosShouldPassAtRateZeroAndIfBothWorkersSendThem() {
    try (TwoWorkers run = run(t -> t < 1 ? 0 : 1, StepScale.NORMALIZED)) {
      assertThat(run.push(BAD, 0)).isNull();
      assertThat(run.push(BAD, 0)).isEqualTo(Refusal.ONLY_ZEROS);
      assertThat(run.push(GOOD, 0)).isNull();
      assertThat(run.push(GOOD, 0)).isNull();
      assertThat(run.push(BAD, 0)).isNull();
    }
  }
}
