package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.algorithm.server.TwoWorkers.BAD;
import static org.estafette.algorithm.server.TwoWorkers.GOOD;

import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** At the end of a run an idle worker repeats a late round, and the first result counts. */
class LateRoundsTest {
  private static final int BUDGET = 5;

  /** One worker holds the last step, and the other has nothing to do. */
  private static TwoWorkers atTheLastStep(boolean shared) {
    TwoWorkers run = new TwoWorkers(TwoWorkers.plan(BUDGET, shared), false);
    run.train(2);
    assertThat(run.round(GOOD)).isNull();
    return run;
  }

  private static void waitUntil(TwoWorkers run, double seconds) {
    run.rig.now = seconds;
    for (String timer : List.copyOf(run.rig.effects.timers.keySet())) {
      run.rig.effects.timers.remove(timer);
      run.rig.timer(timer);
    }
  }

  private static TwoWorkers repeating(boolean shared) {
    TwoWorkers run = atTheLastStep(shared);
    waitUntil(run, 60);
    assertThat(run.round(GOOD)).isNotNull();
    return run;
  }

  private static void assertEndedWithEachStepOnce(TwoWorkers run) {
    ServerState end = run.rig.server.state();
    assertThat(end.finished()).isTrue();
    assertThat(end.version()).isEqualTo(BUDGET);
    assertThat(end.open()).isEmpty();
    assertThat(Arrays.stream(end.shardProgress()).sum()).isEqualTo(BUDGET);
    assertThat(run.rig.effects.timers).isEmpty();
  }

  @Test
  void shouldRepeatTheSameStepsButOnlyWhenTheyAreLate() {
    try (TwoWorkers run = atTheLastStep(true)) {
      waitUntil(run, 5);
      assertThat(run.round(GOOD)).isNull();
      run.askAgain(BAD); // Its answer was lost, which does not make the round any younger.
      waitUntil(run, 10);
      assertThat(run.round(GOOD)).isNotNull();
      assertThat(run.round(GOOD).order().shardStep()).isEqualTo(run.round(BAD).order().shardStep());
    }
  }

  @Test
  void aWorkerWithAShardOfItsOwnShouldKeepToIt() {
    try (TwoWorkers run = repeating(false)) {
      assertThat(run.round(GOOD).order().shard()).isEqualTo(GOOD);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void theFirstResultShouldCount(int variant) {
    int first = variant % 2;
    try (TwoWorkers run = repeating(variant < 2)) {
      assertThat(run.push(first, 1)).isNull();
      assertThat(run.push(1 - first, 1)).isEqualTo(Refusal.ROUND_OVER);
      assertEndedWithEachStepOnce(run);
    }
  }

  @Test
  void onlyOneShouldCountIfBothArriveTogether() {
    try (TwoWorkers run = repeating(true)) {
      run.rig.give(new MergedPush(List.of(run.rig.push(0, 9, 1), run.rig.push(1, 9, 1))));
      assertThat(run.rig.effects.decisions(Decision.Refused.class)).hasSize(1);
      assertEndedWithEachStepOnce(run);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {BAD, GOOD})
  void theOtherShouldKeepTheStepsIfOneIsLost(int survivor) {
    try (TwoWorkers run = repeating(true)) {
      run.rig.live(survivor);
      assertThat(run.push(survivor, 1)).isNull();
      assertEndedWithEachStepOnce(run);
    }
  }

  @Test
  void theIdleWorkerThatIsQuickestForTheRoundShouldRepeatIt() {
    ParameterServer server =
        new ParameterServer(
            TwoWorkers.plan(BUDGET, true),
            Float64Vector.zeros(1),
            new LinearOuter(new Rules.Sgd(1), 1, Precision.FLOAT64));
    FreeRunning pacing = (FreeRunning) server.pacing;
    KnownWorker near = measured(server.workers, 0, 1, 0);
    KnownWorker fast = measured(server.workers, 1, 0.5, 1);
    assertThat(pacing.backupAmong(List.of(near, fast), Work.whole(1))).isSameAs(near);
    assertThat(pacing.backupAmong(List.of(near, fast), Work.whole(8))).isSameAs(fast);
  }

  private static KnownWorker measured(
      KnownWorkers workers, int slot, double step, double exchange) {
    KnownWorker worker = workers.add(PeerId.worker(slot));
    RoundReport report = new RoundReport(1, 1, step, 1, 0);
    worker.timings.pushed(report, 1, step + exchange);
    worker.timings.measureLink(worker.round(), report, null, null);
    return worker;
  }

  @Test
  void notEachOfManySlowWorkersShouldBeWeighedAgainstAllOthersAtEachEvent() {
    int[] asked = {0};
    LocalSteps counting =
        new LocalSteps() {
          @Override
          public int fastest() {
            return 1;
          }

          @Override
          public int steps(double speed, double fastestSpeed) {
            asked[0]++;
            return 1;
          }
        };
    ServerPlan plan =
        new ServerPlan(
            ServerRig.RUN,
            1,
            new StalenessPolicy.Constant(),
            0,
            counting,
            GraceWindow.NONE,
            new ShardChoice.Shared(),
            new long[1],
            BUDGET,
            ServerPlan.ScheduleScope.RUN,
            5);
    Float64Vector x = Float64Vector.zeros(ServerRig.DIMENSION);
    LinearOuter outer = new LinearOuter(new Rules.Sgd(1), x.length(), Precision.FLOAT64);
    try (ServerRig rig = new ServerRig(new ParameterServer(plan, x, outer)).start(0)) {
      for (int slot = 0; slot < 50; slot++) {
        rig.give(new Pull(rig.header(slot, 1, 1, 0, 0), slot == 0 ? 0.5 : 100));
      }
      asked[0] = 0;
      rig.give(rig.push(0, 2, 1));
      assertThat(asked[0]).isLessThan(10);
    }
  }

  @Test
  void aCheckpointShouldHaveTheOpenStepsOnce() {
    try (TwoWorkers run = repeating(true)) {
      ServerState saved = run.rig.server.state();
      assertThat(saved.open()).containsExactly(new OpenSteps(BUDGET - 1, 1, BAD, 0));
      assertThat(saved.shardProgress()).containsExactly(BUDGET);
      assertThat(saved.workers()).extracting(WorkerRecord::busySteps).containsExactly(1, 0);
    }
  }
}
