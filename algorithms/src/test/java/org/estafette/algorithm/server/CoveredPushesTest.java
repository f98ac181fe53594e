package org.estafette.algorithm.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.outer.AdamOuter;
import org.estafette.algorithm.outer.AveragingOuter;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.Mean;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.Test;

/** Pushes have a value in all three parameters, of which only the covered ones may count. */
class CoveredPushesTest {
  private static final Coverage LEFT = Coverage.builder().range(0, 2).build();
  private static final Coverage RIGHT = Coverage.builder().range(1, 3).build();

  private static OuterOptimizer outer(OuterRule rule) {
    return new LinearOuter(rule, 3, Precision.FLOAT64);
  }

  private static ServerRig rounds(OuterOptimizer outer, Aggregation aggregation, double x) {
    Float64Vector first = Float64Vector.zeros(3);
    first.fill(x);
    return new ServerRig(
            ParameterServer.synchronous(
                ServerRig.plan(1000),
                first,
                outer,
                new RoundTerms(Averaging.UNIFORM, aggregation, 2, 30)))
        .start(2);
  }

  private static ServerRig asynchronous(ServerPlan plan, OuterRule rule) {
    return new ServerRig(new ParameterServer(plan, Float64Vector.zeros(3), outer(rule))).start(2);
  }

  private static PseudoGradient push(
      ServerRig rig, int slot, long sequence, double value, Coverage coverage) {
    PseudoGradient whole = rig.push(slot, sequence, value);
    return new PseudoGradient(
        whole.header(), whole.delta(), new RoundReport(10, 100, 5, 1, 0, 100, coverage, 0, null));
  }

  private static void round(ServerRig rig, long sequence, Coverage first, Coverage second) {
    rig.give(push(rig, 0, sequence, 2, first));
    rig.give(push(rig, 1, sequence, 6, second));
  }

  @Test
  void aRoundShouldAverageEachParameterOverThePushesThatCoverIt() {
    try (ServerRig rig = rounds(outer(new Rules.Sgd(1)), new Mean(), 0)) {
      round(rig, 2, LEFT, RIGHT);
      assertThat(rig.parameters()).containsExactly(-2, -4, -6);
      round(rig, 3, LEFT, Coverage.ALL);
      assertThat(rig.parameters()).containsExactly(-6, -8, -12);
    }
  }

  @Test
  void whatNobodyCoversShouldKeepItsValueAndItsMoments() {
    for (OuterOptimizer outer :
        List.of(
            outer(new Rules.Nesterov(0.7, 0.9)),
            new AdamOuter(0.1, 0.9, 0.99, 1e-8, 0.1, 3, Precision.FLOAT64))) {
      try (ServerRig rig = rounds(outer, new Mean(), 1)) {
        round(rig, 2, LEFT, RIGHT);
        double[] before = rig.parameters();
        List<Double> moments = outer.vectors().values().stream().map(v -> v.get(2)).toList();
        round(rig, 3, LEFT, LEFT);
        assertThat(rig.parameters()[1]).isLessThan(before[1]);
        assertThat(rig.parameters()[2]).isEqualTo(before[2]);
        assertThat(outer.vectors().values().stream().map(v -> v.get(2)))
            .containsExactlyElementsOf(moments)
            .doesNotContain(0.0);
      }
    }
  }

  @Test
  void theRunningMeanShouldHoldWhatNobodyEverCovered() {
    OuterOptimizer outer = new AveragingOuter(outer(new Rules.Sgd(1)), 0.125, 3, Precision.FLOAT64);
    try (ServerRig rig = rounds(outer, new Mean(), 8)) {
      round(rig, 2, LEFT, LEFT);
      assertThat(ServerRig.numbers(requireNonNull(outer.vectors().get(AveragingOuter.AVERAGE))))
          .containsExactly(4.5, 4.5, 8);
    }
  }

  @Test
  void delayedNesterovShouldEndEachPeriodWhereARoundWould() {
    try (ServerRig each = asynchronous(ServerRig.plan(1000), new DelayedNesterov(1, 0.5, 2, 0));
        ServerRig together = rounds(outer(new Rules.Nesterov(1, 0.5)), new Mean(), 0)) {
      // Pushes of 0 tell the server who covers what.
      each.give(push(each, 0, 2, 0, LEFT));
      each.give(push(each, 1, 2, 0, RIGHT));
      for (int sequence = 3; sequence < 6; sequence++) {
        round(each, sequence, LEFT, RIGHT);
        round(together, sequence, LEFT, RIGHT);
        assertThat(each.parameters()).containsExactly(together.parameters());
      }
    }
  }

  @Test
  void weightsBySpeedShouldBeSharesAmongThoseWhoCoverAParameter() {
    ServerPlan plan = ServerRig.bySpeed(1000, new LocalSteps.Fixed(10), GraceWindow.NONE);
    try (ServerRig rig = asynchronous(plan, new Rules.Sgd(1))) {
      rig.give(push(rig, 0, 2, 0, LEFT));
      rig.give(push(rig, 1, 2, 6, Coverage.ALL));
      assertThat(rig.parameters()).containsExactly(-3, -3, -6);
      rig.give(push(rig, 0, 3, 2, LEFT));
      assertThat(rig.parameters()).containsExactly(-4, -4, -6);
    }
  }

  @Test
  void momentumShouldRestWhereTheOnlyWorkerHasLeft() {
    try (ServerRig rig = asynchronous(ServerRig.plan(1000), new Rules.Nesterov(1, 0.5))) {
      round(rig, 2, LEFT, RIGHT);
      rig.live(0);
      double[] before = rig.parameters();
      rig.give(push(rig, 0, 3, 2, LEFT));
      assertThat(rig.parameters()[1]).isLessThan(before[1]);
      assertThat(rig.parameters()[2]).isEqualTo(before[2]).isNegative();
    }
  }

  @Test
  void mergedPushesShouldGiveWhatSingleOnesGive() {
    OuterRule rule = new DelayedNesterov(0.7, 0.9, 2, 0.1);
    try (ServerRig single = asynchronous(ServerRig.plan(1000), rule);
        ServerRig merged = asynchronous(ServerRig.plan(1000), rule)) {
      for (int sequence = 2; sequence < 5; sequence++) {
        round(single, sequence, LEFT, RIGHT);
        merged.give(
            new MergedPush(
                List.of(push(merged, 0, sequence, 2, LEFT), push(merged, 1, sequence, 6, RIGHT))));
      }
      assertThat(merged.parameters()).containsExactly(single.parameters());
    }
  }

  @Test
  void aCoveragePastTheEndOrForAnotherRuleThanTheMeanShouldBeRefused() {
    Aggregation first = (into, deltas, _, _) -> into.copyFrom(deltas[0]);
    try (ServerRig mean = rounds(outer(new Rules.Sgd(1)), new Mean(), 0);
        ServerRig other = rounds(outer(new Rules.Sgd(1)), first, 0)) {
      round(mean, 2, Coverage.builder().range(2, 4).build(), Coverage.NONE);
      round(other, 2, LEFT, RIGHT);
      for (ServerRig rig : List.of(mean, other)) {
        assertThat(rig.effects.decisions(Decision.Refused.class))
            .extracting(Decision.Refused::reason)
            .containsExactly(Refusal.WRONG_SHAPE, Refusal.WRONG_SHAPE);
        assertThat(rig.parameters()).containsExactly(0, 0, 0);
      }
    }
  }
}
