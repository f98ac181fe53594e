package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.algorithm.server.TwoWorkers.BAD;
import static org.estafette.algorithm.server.TwoWorkers.GOOD;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.guard.Clipping;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.Mean;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One bad worker of two neither spoils the model nor holds up the run. */
class BadWorkerTest {
  private static TwoWorkers trained(long budget, boolean shared, boolean synchronous) {
    TwoWorkers run = new TwoWorkers(TwoWorkers.plan(budget, shared), synchronous);
    run.train(10);
    return run;
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "true, true", "false, true"})
  void aRefusedLastStepShouldGoToTheOtherWorker(boolean shared, boolean synchronous) {
    try (TwoWorkers run = trained(21, shared, synchronous)) {
      assertThat(run.round(GOOD)).as("idle").isNull();
      assertThat(run.push(BAD, 1e6)).isEqualTo(Refusal.NORM_TOO_LARGE);
      assertThat(run.round(BAD)).isNull();
      assertThat(run.round(GOOD).order().shardStep()).isEqualTo(shared ? 20 : 10);
      assertThat(run.push(GOOD, 1)).isNull();
      assertThat(run.rig.server.finished()).isTrue();
    }
  }

  @Test
  void aLastStepThatDivergedShouldGoToTheOtherWorker() {
    try (TwoWorkers run = trained(21, true, false)) {
      run.diverge(BAD);
      assertThat(run.round(BAD)).isNull();
      assertThat(run.round(GOOD).order().shardStep()).isEqualTo(20);
    }
  }

  @Test
  void aRefusedStepShouldWaitForAWorkerThatIsBusy() {
    try (TwoWorkers run = trained(100, true, false)) {
      long step = run.round(BAD).order().shardStep();
      run.push(BAD, 1e6);
      assertThat(run.round(BAD).order().shardStep()).isGreaterThan(step);
      run.push(GOOD, 1);
      assertThat(run.round(GOOD).order().shardStep()).isEqualTo(step);
    }
  }

  @Test
  void aRefusedWorkerShouldGetTheStepAgainOnceItIsAlone() {
    try (TwoWorkers run = trained(22, true, false)) {
      run.push(BAD, 1e6);
      assertThat(run.round(BAD)).isNull();
      run.rig.live(BAD);
      assertThat(run.round(BAD).order().shardStep()).isEqualTo(20);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneWorkersRefusalsShouldNeverRaiseTheBound(boolean otherHasLeft) {
    try (TwoWorkers run = trained(1000, true, false)) {
      if (otherHasLeft) {
        run.rig.live(BAD);
      }
      for (int i = 0; i < 100; i++) {
        assertThat(run.push(BAD, 40)).isEqualTo(Refusal.NORM_TOO_LARGE);
      }
    }
  }

  @Test
  void aWorkerThatReturnsFirstAfterAFailoverShouldNotRaiseTheBound() {
    try (TwoWorkers before = trained(1000, true, false);
        TwoWorkers after = trained(1000, true, false)) {
      after.rig.server.restore(before.rig.server.state());
      after.rig.live(BAD);
      for (int i = 0; i < 100; i++) {
        assertThat(after.push(BAD, 40)).isEqualTo(Refusal.NORM_TOO_LARGE);
      }
    }
  }

  @Test
  void aMachineWithMostOfTheWorkersShouldNotRaiseTheBound() {
    try (ServerRig rig = threeWorkers(GuardPlan.STANDARD)) {
      for (int i = 0; i < 90; i++) {
        rig.give(i < 30 ? rig.push(i % 3, 2 + i, 1) : rig.push(1 + i % 2, 2 + i, 200));
      }
      assertThat(rig.server.version()).isEqualTo(30);
    }
  }

  @Test
  void theFasterWorkerShouldNotBeQuarantinedBeforeTheOtherHasReported() {
    try (TwoWorkers run = trained(1000, true, false)) {
      for (int i = 0; i < 100; i++) {
        run.push(i % 4 == 3 ? 1 : 0, 50);
      }
      assertThat(run.quarantined()).isEmpty();
      assertThat(run.rig.effects.decisions(Decision.Refused.class)).hasSize(4);
    }
  }

  @Test
  void aRefusedWorkerShouldNotWaitForOneThatTheRoundDoesNotSelect() {
    Aggregation onlyTheFirst =
        new Aggregation() {
          @Override
          public void aggregate(FlatVector into, FlatVector[] pushes, double[] weights, int n) {
            new Mean().aggregate(into, pushes, weights, n);
          }

          @Override
          public boolean selects(long round, int slot) {
            return slot == 0;
          }
        };
    Server server =
        ParameterServer.synchronous(
            ServerRig.plan(10),
            Float64Vector.zeros(ServerRig.DIMENSION),
            outer(),
            new RoundTerms(Averaging.UNIFORM, onlyTheFirst, 2, 30));
    try (ServerRig rig = new ServerRig(server).start(2)) {
      rig.give(rig.push(0, 2, Double.NaN));
      rig.give(rig.push(0, 3, 1));
      assertThat(server.finished()).isTrue();
    }
  }

  private static LinearOuter outer() {
    return new LinearOuter(new Rules.Sgd(1e-6), ServerRig.DIMENSION, Precision.FLOAT64);
  }

  private static ServerRig threeWorkers(GuardPlan guard) {
    Float64Vector x = Float64Vector.zeros(ServerRig.DIMENSION);
    return new ServerRig(new ParameterServer(ServerRig.plan(9000).with(guard), x, outer()))
        .start(3);
  }

  @Test
  void oneLargePushOfTheOtherShouldNotLetItIn() {
    try (TwoWorkers run = trained(1000, true, false)) {
      assertThat(run.push(GOOD, 40)).isEqualTo(Refusal.NORM_TOO_LARGE);
      for (int i = 0; i < 100; i++) {
        assertThat(run.push(BAD, 1e4)).isEqualTo(Refusal.NORM_TOO_LARGE);
      }
    }
  }

  @Test
  void theBoundShouldRiseAndStayIfBothWorkersPushesGrow() {
    try (TwoWorkers run = trained(1000, true, false)) {
      int refused = 0;
      for (int i = 0; i < 200; i++) {
        refused += run.push(i % 2, 1000) == null ? 0 : 1;
      }
      assertThat(refused).isEqualTo(6);
      assertThat(run.quarantined()).isEmpty();
    }
  }

  @Test
  void theWorkerWithTheSmallestPushesShouldNotShutOutTheOthersUnderATightBound() {
    GuardPlan tight = new GuardPlan(2, 128, 16, Clipping.NONE, 3, 20, 5, true, null);
    try (ServerRig rig = threeWorkers(tight)) {
      for (int i = 0; i < 90; i++) {
        rig.give(rig.push(i % 3, 2 + i, i < 30 || i % 3 == 0 ? 1 : 3));
      }
      assertThat(rig.effects.decisions(Decision.Refused.class)).hasSize(2);
    }
  }

  @Test
  void theBoundShouldRiseForAWorkerThatHasAlwaysBeenAlone() {
    try (TwoWorkers run = new TwoWorkers(TwoWorkers.plan(1000, true), false)) {
      run.rig.live(GOOD);
      for (int i = 0; i < 20; i++) {
        run.push(GOOD, 1);
      }
      assertThat(run.push(GOOD, 50)).isEqualTo(Refusal.NORM_TOO_LARGE);
      assertThat(run.push(GOOD, 50)).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWorkerThatIsRefusedAgainAndAgainShouldStayOutAlsoAmongTwo(boolean synchronous) {
    try (TwoWorkers run = trained(1000, true, synchronous)) {
      for (int i = 0; i < 3; i++) {
        run.push(BAD, 1000);
        run.push(GOOD, 1);
      }
      assertThat(run.quarantined()).containsExactly(BAD);
      for (int i = 0; i < 20; i++) {
        assertThat(run.push(BAD, 20)).as("just within the bound").isEqualTo(Refusal.QUARANTINED);
        assertThat(run.push(GOOD, 1)).isNull();
      }
      run.train(5);
      assertThat(run.rig.effects.decisions(Decision.Released.class)).hasSize(1);
    }
  }

  @Test
  void aWorkerThatAlwaysDivergesShouldBeQuarantined() {
    try (TwoWorkers run = trained(1000, true, false)) {
      for (int i = 0; i < 3; i++) {
        run.diverge(BAD);
        run.push(GOOD, 1);
      }
      assertThat(run.quarantined()).containsExactly(BAD);
    }
  }

  @ParameterizedTest
  @CsvSource({"10, 10.0 times the usual length", "1e-4, 1.0e-04 times the usual length"})
  void aFastWorkerWithOddPushesShouldBeMarkedAlsoAmongTwo(double size, String reason) {
    try (TwoWorkers run = trained(1000, true, false)) {
      for (int i = 0; i < 200; i++) {
        run.push(BAD, size);
      }
      assertThat(run.rig.effects.decisions(Decision.Outlier.class))
          .singleElement()
          .satisfies(o -> {
            assertThat(o.worker().slot()).isEqualTo(BAD);
            assertThat(o.reason()).startsWith(reason);
          });
    }
  }
}
