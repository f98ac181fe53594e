package org.estafette.methods.pace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.schedule.WarmupCosine;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.Test;

/** Whole synchronous runs are among the traces. */
class QuadraticSyncTest {
  private static int steps(double alpha, LearningRate rate, long left) {
    return new QuadraticSync(4, alpha)
        .steps(new LocalSteps.Situation(1, 1, 1, 0, 0, () -> LocalSteps.Share.WHOLE, rate, left));
  }

  @Test
  void roundsShouldGrowAsTheLearningRateFalls() {
    assertThat(steps(0.2, LearningRate.constant(0.1), 1000)).as("4 = (0.2 / 0.1)²").isEqualTo(4);
    assertThat(steps(0.2, LearningRate.constant(0.05), 1000)).isEqualTo(16);
    assertThat(steps(0.2, LearningRate.constant(0.05), 9)).as("what is left").isEqualTo(9);
    assertThat(steps(0.2, LearningRate.constant(0), 1000)).as("no learning rate").isEqualTo(1000);
    assertThat(steps(0, LearningRate.constant(0), 1000)).as("no rule").isEqualTo(4);
    assertThat(steps(0.2, LearningRate.constant(Double.NaN), 1000)).as("unknown").isEqualTo(4);
  }

  @Test
  void aWarmUpShouldNotBeginWithLongRounds() {
    LearningRate rate = new WarmupCosine(100, 10, 1, 0);
    assertThat(steps(1, rate, 1000)).as("a rate of 0 that rises").isEqualTo(4);
    assertThat(steps(1, step -> rate.at(90 + step), 1000)).isGreaterThan(100);
  }

  /** Otherwise the first worker that asks would train alone at the end. */
  @Test
  void asynchronousWorkersShouldShareWhatIsLeft() {
    ParameterServer server =
        new ParameterServer(
            ServerRig.plan(
                    300,
                    new StalenessPolicy.Constant(),
                    0,
                    new QuadraticSync(4, 1),
                    GraceWindow.NONE)
                .with((LearningRate) step -> step < 20 ? 1 : 1e-3),
            Float64Vector.zeros(ServerRig.DIMENSION),
            new LinearOuter(new Rules.Sgd(1), ServerRig.DIMENSION, Precision.FLOAT64));
    try (ServerRig rig = new ServerRig(server).start(3)) {
      int longest = 0;
      for (long sequence = 2; !server.finished(); sequence++) {
        for (int slot = 0; slot < 3; slot++) {
          Assignment next = rig.effects.lastTo(slot).assignment();
          if (next != null) {
            longest = Math.max(longest, next.order().steps());
            rig.give(rig.push(slot, sequence, 0));
          }
        }
      }
      assertThat(longest).isBetween(50, 100);
      assertThat(server.state().localSteps()).isEqualTo(300);
    }
  }

  @Test
  void shouldRefuseInvalidNumbers() {
    assertThatThrownBy(() -> new QuadraticSync(0, 1)).hasMessageContaining("minSteps=0");
    assertThatThrownBy(() -> new QuadraticSync(1, -1)).hasMessageContaining("alpha=-1.0");
  }
}
