package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.StepScale;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Coverage;
import org.junit.jupiter.api.Test;

/** The guard is fair to a slow worker, whose steps have an eighth of a batch. */
class GuardWithPartsTest {
  private static final int SLOW = 0;
  private static final int FAST = 1;

  private static TwoWorkers withParts() {
    ServerPlan p = TwoWorkers.plan(100_000, true);
    ServerPlan plan =
        new ServerPlan(
            p.run(),
            ServerPlan.BY_AGREEMENT,
            p.staleness(),
            0,
            new LocalSteps.ByCost(1, 0.1, 0.1, false, Double.POSITIVE_INFINITY),
            p.grace(),
            p.shards(),
            p.shardSizes(),
            p.budget(),
            p.schedule(),
            p.seed(),
            GuardPlan.STANDARD.withRewards(new GuardPlan.Rewards(8, false)),
            p.overlapAbove(),
            LearningRate.constant(1),
            StepScale.NORMALIZED,
            new BatchSize(8, 0));
    TwoWorkers run = new TwoWorkers(plan, true);
    run.rig.server.admit(PeerId.worker(SLOW), false, true);
    run.rig.server.admit(PeerId.worker(FAST), false, true);
    for (int i = 0; i < 12; i++) {
      round(run, 10, 10);
    }
    assertThat(run.round(SLOW).order().share()).isEqualTo(0.125);
    return run;
  }

  /** The fast worker always has a gradient. Returns why the slow one was refused. */
  private static Refusal round(TwoWorkers run, long tokens, long counted) {
    RoundReport slow = report(run.round(SLOW).order(), 7.9, tokens, counted);
    RoundReport fast = report(run.round(FAST).order(), 1, 10, 10);
    run.rig.now += Math.max(slow.seconds(), fast.seconds());
    assertThat(run.push(FAST, 1, fast)).isNull();
    return run.push(SLOW, counted == 0 ? 0 : 1, slow);
  }

  private static RoundReport report(TrainOrder order, double seconds, long tokens, long counted) {
    double loss = counted == 0 ? Double.NaN : 1;
    return new RoundReport(
        order.steps(),
        tokens,
        order.steps() * order.share() * seconds,
        loss,
        0,
        counted,
        Coverage.ALL,
        0,
        null);
  }

  @Test
  void smallStepsShouldBeAllowedToLackGradientsForLonger() {
    try (TwoWorkers run = withParts()) {
      for (int i = 0; i < 40; i++) {
        assertThat(round(run, 10, 0)).isNull();
      }
    }
  }

  @Test
  void emptyPartsShouldNotHideAWorkerThatNeverHasAGradient() {
    try (TwoWorkers run = withParts()) {
      for (int i = 0; i < 400 && run.quarantined().isEmpty(); i++) {
        round(run, i % 10 == 9 ? 0 : 10, 0);
      }
      assertThat(run.quarantined()).isEqualTo(List.of(SLOW));
    }
  }

  @Test
  void emptyPartsShouldNotBeRefused() {
    try (TwoWorkers run = withParts()) {
      for (int i = 0; i < 200; i++) {
        assertThat(round(run, 0, 0)).isNull();
      }
    }
  }

  @Test
  void emptyPartsShouldNotCountAsGradientsThatAnotherWorkerLacks() {
    try (TwoWorkers run = withParts()) {
      for (int i = 0; i < 40; i++) {
        RoundReport empty = report(run.round(SLOW).order(), 7.9, 0, 0);
        run.rig.now++;
        assertThat(run.push(FAST, 0, report(run.round(FAST).order(), 1, 10, 0))).isNull();
        assertThat(run.push(SLOW, 0, empty)).isNull();
      }
    }
  }
}
