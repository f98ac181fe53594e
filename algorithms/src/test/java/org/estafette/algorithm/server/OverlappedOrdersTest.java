package org.estafette.algorithm.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.TwoBitProvider;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.ScaledRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rounds that are assigned together with the one before them. */
class OverlappedOrdersTest {
  private static LinearOuter outer() {
    return new LinearOuter(new Rules.Sgd(1), ServerRig.DIMENSION, Precision.FLOAT64);
  }

  private static ServerRig rig(long budget, int workers) {
    return new ServerRig(
            new ParameterServer(
                ServerRig.plan(budget).withOverlap(true),
                Float64Vector.zeros(ServerRig.DIMENSION),
                outer()))
        .start(workers);
  }

  private static Assignment of(ServerRig rig, int slot) {
    return rig.effects.lastTo(slot).assignment();
  }

  private static TrainOrder order(int steps, int shard, long start) {
    return new TrainOrder(steps, shard, start, start, 1);
  }

  @Test
  void theAnswerShouldAssignTheOverlappedRound() {
    try (ServerRig rig = rig(1000, 2)) {
      assertThat(of(rig, 1).order()).isEqualTo(order(10, 1, 0));
      assertThat(of(rig, 1).overlapped()).isEqualTo(order(10, 1, 10));
      for (int round = 2; round < 6; round++) {
        TrainOrder said = of(rig, 1).overlapped();
        rig.give(rig.push(1, round, 0.1));
        assertThat(of(rig, 1).round()).isEqualTo(round);
        assertThat(of(rig, 1).order()).isEqualTo(said);
        assertThat(of(rig, 1).overlapped()).isEqualTo(order(10, 1, 10L * round));
      }
      assertThat(rig.server.state().localSteps()).isEqualTo(40);
    }
  }

  @Test
  void aWorkerShouldOverlapOnceItsExchangeTakesTooLargeAShareOfARound() {
    ServerRig rig =
        new ServerRig(
            new ParameterServer(
                ServerRig.plan(1000).withOverlap(0.1),
                Float64Vector.zeros(ServerRig.DIMENSION),
                outer()));
    try (rig) {
      rig.start(1);
      rig.now = 5.4; // The steps take 5 s.
      rig.give(rig.push(0, 2, 0.1));
      assertThat(of(rig, 0).overlapped()).as("0.4 s is less than a tenth").isNull();
      rig.now = 11;
      rig.give(rig.push(0, 3, 0.1));
      assertThat(of(rig, 0).order()).isEqualTo(order(10, 0, 20));
      assertThat(of(rig, 0).overlapped()).isEqualTo(order(10, 0, 30));
      rig.now = 16;
      rig.give(rig.push(0, 4, 0.1));
      assertThat(of(rig, 0).overlapped()).as("the wait is hidden now").isEqualTo(order(10, 0, 40));
    }
  }

  @Test
  void aLoneWorkerShouldGetLongRoundsInsteadOfOverlapUntilASecondJoins() {
    ServerPlan plan =
        ServerRig.bySpeed(
            1000,
            new LocalSteps.ByCost(1, 0.3, 0.03, true, Double.POSITIVE_INFINITY),
            GraceWindow.NONE);
    try (ServerRig rig =
        new ServerRig(
            new ParameterServer(
                plan.withOverlap(0.1), Float64Vector.zeros(ServerRig.DIMENSION), outer()))) {
      rig.start(1);
      rig.now = 0.6; // A step takes 0.5 s, and an exchange 0.1 s.
      rig.give(rig.push(0, 2, 0.1));
      assertThat(of(rig, 0).order().steps()).isEqualTo(8);
      assertThat(of(rig, 0).overlapped()).isNull();
      rig.pull(1, 1);
      rig.now += 4.1;
      rig.give(rig.push(0, 3, 0.1));
      assertThat(of(rig, 0).order().steps()).isEqualTo(1);
      assertThat(of(rig, 0).overlapped()).isNotNull();
    }
  }

  @Test
  void theRoundsOfALoneWorkerThatOverlapsShouldOutlastItsCopiesUntilASecondJoins() {
    int length = 1 << 23; // Its copies take 0.017 s, which is 0.75 % of 2.2 s.
    ServerPlan plan = ServerRig.bySpeed(1000, new LocalSteps.ByCost(1, 0.3), GraceWindow.NONE);
    try (ServerRig rig =
        new ServerRig(
            new ParameterServer(
                plan.withOverlap(0.1),
                Precision.FLOAT32.zeros(length),
                new LinearOuter(new Rules.Sgd(1), length, Precision.FLOAT32)),
            VectorPool.unbounded("test", Precision.FLOAT32, length))) {
      rig.start(1);
      rig.now = 0.6; // A step takes 0.5 s, and an exchange 0.1 s.
      rig.give(rig.push(0, 2, 0.1));
      assertThat(of(rig, 0).order().steps()).isEqualTo(8);
      assertThat(requireNonNull(of(rig, 0).overlapped()).steps()).isEqualTo(8);
      rig.pull(1, 1);
      rig.now += 4.1;
      rig.give(rig.push(0, 3, 0.1));
      assertThat(requireNonNull(of(rig, 0).overlapped()).steps()).isEqualTo(1);
    }
  }

  /** A node waits like that for the rewards of its last step. A step takes 0.5 s. */
  @ParameterizedTest
  @CsvSource({"false, 0.05, 1", "false, 0.45, 4", "true, 0.05, 1", "true, 0.35, 4", "true, 0.5, 8"})
  void aWaitThatOverlapCannotHideShouldLengthenRoundsWithinBounds(
      boolean overlap, double wait, int longest) {
    ServerPlan plan = ServerRig.bySpeed(10_000, new LocalSteps.ByCost(1, 0.3), GraceWindow.NONE);
    try (ServerRig rig =
        new ServerRig(
            new ParameterServer(
                plan.withOverlap(overlap), Float64Vector.zeros(ServerRig.DIMENSION), outer()))) {
      rig.start(1);
      for (int sequence = 2; sequence < 40; sequence++) {
        rig.now += 0.5 * of(rig, 0).order().steps() + wait;
        rig.give(rig.push(0, sequence, 0.1));
        assertThat(of(rig, 0).order().steps()).isBetween(sequence < 20 ? 1 : longest / 2, longest);
      }
    }
  }

  /** Pushes a round whose steps took 10 ms each. */
  private static void pushQuickly(ServerRig rig, int slot, int sequence) {
    int steps = of(rig, slot).order().steps();
    PseudoGradient push = rig.push(slot, sequence, 0.1);
    rig.give(
        new PseudoGradient(
            push.header(),
            push.delta(),
            new RoundReport(steps, steps, 0.01, 1, push.report().shard())));
  }

  @ParameterizedTest
  @CsvSource({"100000, 16", "500, 2"})
  void theRoundsOfSeveralFastWorkersShouldOutlastTheirCopiesUnlessTheRunIsShort(
      long budget, int steps) {
    int length = 1 << 23; // Its copies take 0.017 s, which is 15 % of 0.11 s.
    ServerPlan plan = ServerRig.bySpeed(budget, new LocalSteps.ByCost(1, 0.3), GraceWindow.NONE);
    try (ServerRig rig =
        new ServerRig(
            new ParameterServer(
                plan.withOverlap(0.1),
                Precision.FLOAT32.zeros(length),
                new LinearOuter(new Rules.Sgd(1), length, Precision.FLOAT32)),
            VectorPool.unbounded("test", Precision.FLOAT32, length))) {
      rig.start(2);
      rig.now = 0.03;
      pushQuickly(rig, 0, 2);

      assertThat(of(rig, 0).order().steps()).isEqualTo(steps);
      assertThat(of(rig, 0).overlapped()).isNotNull();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "100000, 60, 2048",
    "100000, 10, 1000",
    "100000, 1, 350",
    "4000, 60, 1024",
    "2001, 60, 2000"
  })
  void aLoneRoundShouldEndForACheckpointAndLeaveStepsToNewcomersUnlessThatCostsTooMuch(
      long budget, double longest, int steps) {
    ServerPlan plan =
        ServerRig.bySpeed(
            budget, new LocalSteps.ByCost(1, 0.3, 0.03, true, longest), GraceWindow.NONE);
    try (ServerRig rig =
        new ServerRig(
            new ParameterServer(plan, Float64Vector.zeros(ServerRig.DIMENSION), outer()))) {
      rig.start(1);
      rig.now = 0.51;
      pushQuickly(rig, 0, 2);

      assertThat(of(rig, 0).order().steps()).isEqualTo(steps);
    }
  }

  @Test
  void aNewcomerWhoseFirstPushIsLateShouldNotMeetALongRound() {
    ServerPlan plan =
        ServerRig.bySpeed(
                100_000,
                new LocalSteps.ByCost(1, 0.3, 0.03, false, Double.POSITIVE_INFINITY),
                GraceWindow.NONE)
            .withShards(new ShardChoice.Shared());
    try (ServerRig rig =
        new ServerRig(
            new ParameterServer(plan, Float64Vector.zeros(ServerRig.DIMENSION), outer()))) {
      rig.start(2);
      rig.now = 5.01; // Until then, the newcomer may only be compiling its code.
      pushQuickly(rig, 0, 2);

      assertThat(of(rig, 0).order().steps()).as("seven exchanges").isEqualTo(3500);
    }
  }

  /** Four equal workers take one step each. */
  @ParameterizedTest
  @CsvSource({"false, false, 1", "false, true, 1", "true, false, 0.7071", "true, true, 0.5"})
  void stepsThatAreAddedUpShouldWeighLessTheLaterTheOthersSeeThem(
      boolean overlap, boolean compressed, double weight) {
    ServerPlan plan = ServerRig.bySteps(1000, new LocalSteps.Fixed(1)).withOverlap(overlap);
    try (ServerRig rig =
        new ServerRig(
            new ParameterServer(plan, Float64Vector.zeros(ServerRig.DIMENSION), outer()))) {
      PseudoGradient push = rig.start(4).push(0, 2, 1);
      Lease delta =
          compressed
              ? EncodedVector.arrived(push.delta(), new TwoBitProvider().encoding())
              : push.delta();
      rig.give(new PseudoGradient(push.header(), delta, push.report()));
      assertThat(rig.parameters()[0]).isCloseTo(-weight, within(1e-4));
    }
  }

  /** The rig's pushes have steps of half a second. */
  private static ServerRig scaled(int workers) {
    ServerPlan bySpeed = ServerRig.bySpeed(1000, new LocalSteps.Fixed(1), GraceWindow.NONE);
    ServerPlan plan = bySpeed.with(new ScaledRate(LearningRate.constant(1), 4));
    return new ServerRig(
            new ParameterServer(plan, Float64Vector.zeros(ServerRig.DIMENSION), outer()))
        .start(workers);
  }

  /** For a push of ones. */
  private static double weightOf(ServerRig rig, PseudoGradient push) {
    double before = rig.parameters()[0];
    rig.give(push);
    return before - rig.parameters()[0];
  }

  @Test
  void withAScaledRateAPushShouldWeighItsWorkersShareOfAllSteps() {
    try (ServerRig rig = scaled(2)) {
      PseudoGradient slow = rig.push(1, 2, 1);
      rig.give(new PseudoGradient(slow.header(), slow.delta(), new RoundReport(1, 1, 1.5, 1, 0)));
      rig.give(rig.push(0, 2, 1));
      assertThat(weightOf(rig, rig.push(0, 3, 1))).isCloseTo(0.75, within(1e-9));
      assertThat(weightOf(rig, rig.push(1, 3, 1))).isCloseTo(0.25, within(1e-9));
    }
  }

  @Test
  void withAScaledRateAPushThatComesFarTooLateShouldWeighLess() {
    try (ServerRig rig = scaled(2)) {
      for (int push = 0; push < 40; push++) {
        rig.give(rig.push(0, 2 + push, 1));
      }
      assertThat(weightOf(rig, rig.push(1, 2, 1))).isCloseTo(0.1, within(1e-9));
    }
  }

  @Test
  void withAScaledRateAWorkerThatHangsShouldLoseItsShare() {
    try (ServerRig rig = scaled(2)) {
      for (int push = 0; push < 12; push++) {
        rig.give(rig.push(0, 2 + push, 1));
      }
      assertThat(weightOf(rig, rig.push(0, 14, 1))).isCloseTo(1, within(1e-9));
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 0.5"})
  void onlyWithAScaledRateShouldAQuarantinedWorkerLoseItsShare(boolean scaled, double weight) {
    ServerPlan plain = ServerRig.bySpeed(1000, new LocalSteps.Fixed(1), GraceWindow.NONE);
    try (ServerRig rig =
        scaled
            ? scaled(2)
            : new ServerRig(
                    new ParameterServer(plain, Float64Vector.zeros(ServerRig.DIMENSION), outer()))
                .start(2)) {
      for (int push = 2; push < 12; push++) {
        rig.give(rig.push(0, push, 1));
        rig.give(rig.push(1, push, Double.NaN));
      }
      assertThat(rig.effects.decisions(Decision.Quarantined.class)).hasSize(1);
      assertThat(weightOf(rig, rig.push(0, 12, 1))).isCloseTo(weight, within(1e-9));
    }
  }

  @Test
  void aReassignedRoundShouldBeIdentical() {
    try (ServerRig rig = rig(1000, 2)) {
      PseudoGradient push = rig.push(0, 2, 0.1);
      push.delta().retain();
      rig.give(push);
      Assignment first = of(rig, 0);
      rig.give(push);
      assertThat(of(rig, 0).round()).isEqualTo(first.round());
      assertThat(of(rig, 0).order()).isEqualTo(first.order());
      assertThat(of(rig, 0).overlapped()).isEqualTo(first.overlapped());
    }
  }

  @Test
  void aRefusedRoundShouldCancelTheOverlappedOneAndSkipItsNumber() {
    try (ServerRig rig = rig(1000, 2)) {
      rig.give(rig.push(0, 2, Double.NaN));
      assertThat(of(rig, 0).round()).as("1 is lost, 2 was overlapped").isEqualTo(3);
      assertThat(of(rig, 0).order()).isEqualTo(order(10, 0, 0));
      assertThat(of(rig, 0).overlapped()).isEqualTo(order(10, 0, 10));
    }
  }

  @Test
  void exactlyTheBudgetShouldBeAssigned() {
    try (ServerRig rig = rig(75, 2)) {
      int[] sequence = {1, 1};
      for (int i = 0; !rig.server.finished(); i++) {
        int slot = i % 2;
        if (of(rig, slot) != null && i < 100) {
          int steps = of(rig, slot).order().steps();
          assertThat(steps).isLessThanOrEqualTo(10);
          rig.give(rig.push(slot, ++sequence[slot], 0.1));
        }
      }
      assertThat(rig.server.state().localSteps()).isEqualTo(75);
    }
  }

  @Test
  void atTheEndNobodyShouldHoldTwoRoundsWhileAnotherHasNone() {
    try (ServerRig rig = rig(40, 3)) {
      // 10 and 10 to the first, alone then; 10 to the second; 10 to the third.
      assertThat(of(rig, 0).overlapped()).isNotNull();
      assertThat(of(rig, 1).overlapped()).isNull();
      assertThat(of(rig, 2).order().steps()).isEqualTo(10);
      assertThat(of(rig, 2).overlapped()).isNull();
    }
  }

  @Test
  void aWorkerThatLeavesShouldGiveBothRoundsBack() {
    try (ServerRig rig = rig(40, 1)) {
      rig.pull(1, 1);
      rig.live(1);
      assertThat(rig.effects.decisions(Decision.Left.class).getLast().stepsLost()).isEqualTo(10);
      rig.pull(0, 2);
      assertThat(of(rig, 0).order()).isEqualTo(order(10, 0, 0));
      assertThat(of(rig, 0).round()).isEqualTo(3);
    }
  }

  @Test
  void aSavedStateShouldNotCountAnOverlappedRound() {
    try (ServerRig rig = rig(1000, 1)) {
      rig.give(rig.push(0, 2, 0.1));
      ServerState state = rig.server.state();
      assertThat(state.localSteps()).isEqualTo(10);
      assertThat(state.shardProgress()).containsExactly(20, 0, 0, 0);
      ParameterServer heir =
          new ParameterServer(
              ServerRig.plan(1000).withOverlap(true),
              Float64Vector.zeros(ServerRig.DIMENSION),
              outer());
      heir.restore(state);
      try (ServerRig next = new ServerRig(heir)) {
        next.generation = 2;
        next.start(0);
        next.pull(0, 9);
        assertThat(of(next, 0).order()).isEqualTo(order(10, 0, 10));
        assertThat(of(next, 0).overlapped()).isEqualTo(order(10, 0, 20));
      }
    }
  }

  @Test
  void aSynchronousRoundShouldComeWithTheNextOneAndWaitForAllPushes() {
    ParameterServer server =
        ParameterServer.synchronous(
            ServerRig.plan(1000).withOverlap(true),
            Float64Vector.zeros(ServerRig.DIMENSION),
            outer(),
            RoundTerms.mean(2, 1));
    try (ServerRig rig = new ServerRig(server).start(2)) {
      TrainOrder second = of(rig, 0).overlapped();
      assertThat(second).isEqualTo(order(10, 0, 10));

      rig.give(rig.push(0, 2, 1));
      assertThat(server.version()).isZero();
      rig.give(rig.push(1, 2, 1));

      assertThat(server.version()).isEqualTo(1);
      assertThat(of(rig, 0).order()).isEqualTo(second);
      assertThat(of(rig, 0).overlapped()).isEqualTo(order(10, 0, 20));
    }
  }
}
