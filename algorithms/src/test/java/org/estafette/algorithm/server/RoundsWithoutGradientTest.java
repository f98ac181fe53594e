package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.guard.Clipping;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.StepScale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rounds whose rewards were all equal are no faults. */
class RoundsWithoutGradientTest {
  private static TwoWorkers run(GuardPlan guard, boolean synchronous) {
    return new TwoWorkers(
        TwoWorkers.plan(1000, true)
            .with(guard)
            .with(LearningRate.constant(1), StepScale.PROPORTIONAL),
        synchronous);
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 0", "false, 1e-9", "true, 1e-9"})
  void theyShouldCountAsTrainedAndSetNoNorm(boolean synchronous, double leftByRounding) {
    try (TwoWorkers run = run(GuardPlan.STANDARD.forIntermittentGradients(), synchronous)) {
      for (int i = 0; i < 30; i++) {
        assertThat(run.pushWithoutGradient(0, leftByRounding)).isNull();
        assertThat(i % 3 == 0 ? run.push(1, 1) : run.pushWithoutGradient(1, leftByRounding))
            .isNull();
      }
      assertThat(run.rig.server.state().localSteps()).isEqualTo(60);
      assertThat(run.rig.effects.decisions(Decision.Outlier.class)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheRateShouldLimitIntermittentGradients(boolean synchronous) {
    ServerPlan plan =
        TwoWorkers.plan(1000, true)
            .with(GuardPlan.STANDARD.forIntermittentGradients())
            .with(LearningRate.constant(1), StepScale.NORMALIZED);
    try (TwoWorkers run = new TwoWorkers(plan, synchronous)) {
      for (int i = 0; i < 30; i++) {
        assertThat(run.push(0, i % 2 * 1e-5)).isNull();
        // After tiny gradients, Adam's step is several times its rate.
        assertThat(run.push(1, i < 20 ? 1e-5 : 4)).isNull();
      }
      assertThat(run.rig.effects.decisions(Decision.Outlier.class)).isEmpty();
      assertThat(run.push(0, 100)).isEqualTo(Refusal.NORM_TOO_LARGE);
    }
  }

  @Test
  void theyShouldNotLowerTheMedianThatARoundIsClippedTo() {
    try (TwoWorkers run =
        run(GuardPlan.STANDARD.with(new Clipping(1, Double.POSITIVE_INFINITY)), true)) {
      run.pushWithoutGradient(0, 0);
      run.push(1, 1);
      assertThat(run.rig.effects.decisions(Decision.Applied.class).getLast().weight())
          .isEqualTo(0.5);
    }
  }

  @Test
  void onlyAnswersShouldCountBeyondTheTokens() {
    try (TwoWorkers steady = run(GuardPlan.STANDARD, false);
        TwoWorkers rewarded = run(GuardPlan.STANDARD.forIntermittentGradients(), false)) {
      assertThat(steady.pushCounting(0, 1, 10)).isNull();
      assertThat(steady.pushCounting(0, 1, 11)).isEqualTo(Refusal.WRONG_SHAPE);
      assertThat(rewarded.pushCounting(0, 1, 11)).isNull();
    }
  }
}
