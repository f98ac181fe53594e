package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.model.Score;
import org.estafette.device.DeviceUse;
import org.estafette.memory.Coverage;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RewardProgress;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.record.Telemetry;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.DiscardedWork;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.WorkerDoubt;
import org.junit.jupiter.api.Test;

final class RunMonitorTest {
  private static RunMonitor monitor() {
    return new RunMonitor(1000, metric -> {});
  }

  private static void giveUp(RunMonitor monitor, int steps, long tokens) {
    monitor.decided(1, new Decision.Wasted(PeerId.worker(1), 1, 7, steps, tokens, "too stale"));
  }

  @Test
  void shouldReportNoWastedStepsByDefault() {
    assertThat(monitor().now().updates().wasted()).isNull();
  }

  @Test
  void shouldSumTheStepsOfDiscardedRounds() {
    RunMonitor monitor = monitor();
    giveUp(monitor, 12, 1536);
    giveUp(monitor, 3, 384);
    assertThat(monitor.now().updates().wasted()).isEqualTo(new DiscardedWork(15, 1920));
  }

  @Test
  void shouldContinueTheCountsInAResumedRun() throws Exception {
    RunMonitor first = monitor();
    giveUp(first, 12, 1536);
    JsonMapper json = JsonMapper.builder().build();
    SavedCounters saved =
        json.readValue(json.writeValueAsBytes(first.counters()), SavedCounters.class);
    RunMonitor second = monitor();
    second.restoreCounters(saved);
    giveUp(second, 3, 384);
    assertThat(second.now().updates().wasted()).isEqualTo(new DiscardedWork(15, 1920));
  }

  @Test
  void shouldTakeTheMeanOfTheWorkersAndTheSumOfTheirNodes() {
    RunMonitor monitor = monitor();
    assertThat(monitor.now().telemetry()).isNull();
    monitor.trained(PeerId.worker(0), "a:1", 0.002, 3);
    monitor.trained(PeerId.worker(1), "a:1", 0.004, Double.NaN);
    monitor.trained(PeerId.worker(2), "b:1", Double.NaN, 1);
    monitor.resourceUsage("a:1", 100, 1.5, List.of());
    monitor.resourceUsage("a:1", 300, 1.25, List.of());
    monitor.resourceUsage("b:1", 200, Double.NaN, List.of());
    assertThat(after(monitor))
        .isEqualTo(new Telemetry(0.003, 2.0, 500L, 1.25, null, null, Map.of()));
    monitor.decided(2, new Decision.Left(PeerId.worker(0), 1, 0));
    assertThat(after(monitor))
        .isEqualTo(new Telemetry(0.004, 1.0, 500L, 1.25, null, null, Map.of()));
    monitor.decided(3, new Decision.Left(PeerId.worker(1), 1, 0));
    assertThat(after(monitor))
        .isEqualTo(new Telemetry(null, 1.0, 200L, null, null, null, Map.of()));
    // At the end of a run the workers leave before the last validation.
    monitor.decided(4, new Decision.Left(PeerId.worker(2), 1, 0));
    assertThat(after(monitor))
        .isEqualTo(new Telemetry(null, 1.0, 200L, null, null, null, Map.of()));
  }

  @Test
  void shouldAverageFiguresOverTheLiveWorkersAndKeepTheLast() {
    RunMonitor monitor = monitor();
    monitor.figures(1, PeerId.worker(0), Map.of("reward", 1.0, "rare", 5.0));
    monitor.figures(1, PeerId.worker(0), Map.of("reward", 2.0));
    monitor.figures(1, PeerId.worker(1), Map.of("reward", -4.0, "rare", Double.NaN));
    assertThat(after(monitor).figures()).isEqualTo(Map.of("reward", -1.0, "rare", 5.0));
    monitor.decided(2, new Decision.Left(PeerId.worker(0), 1, 0));
    monitor.decided(3, new Decision.Left(PeerId.worker(1), 1, 0));
    assertThat(after(monitor).figures()).isEqualTo(Map.of("reward", -4.0, "rare", 5.0));
    monitor.figures(4, PeerId.worker(2), Map.of("reward", 3.0));
    assertThat(after(monitor).figures()).containsEntry("reward", 3.0);
  }

  @Test
  void shouldBoundTheFiguresOfOtherMachinesAndSaySoOnce() {
    List<Metric> log = new ArrayList<>();
    RunMonitor monitor = new RunMonitor(1000, log::add);
    monitor.figures(1, PeerId.worker(0), Map.of("<img src=x>", 1.0, "x".repeat(41), 1.0));
    assertThat(after(monitor)).isNull();
    for (int i = 0; i < 100; i++) {
      monitor.figures(1, PeerId.worker(i % 3), Map.of("f" + i, 1.0));
    }
    assertThat(after(monitor).figures()).hasSize(16).containsKeys("f0", "f15");
    assertThat(log)
        .filteredOn(Metric.RunEvent.class::isInstance)
        .singleElement()
        .asString()
        .contains("some figures of worker-0 are not shown")
        .doesNotContain("img");
  }

  @Test
  void shouldCountAGpuOnceThatSeveralProcessesShare() {
    RunMonitor monitor = monitor();
    DeviceUse first = new DeviceUse("GPU-1", 100, 0.5);
    monitor.resourceUsage("a:1", 1, 1, List.of(first));
    monitor.resourceUsage("a:2", 1, 1, List.of(first, new DeviceUse("GPU-2", 20, 1)));
    monitor.resourceUsage("b:1", 1, 1, List.of(new DeviceUse("GPU-3", 3, Double.NaN)));
    assertThat(after(monitor)).isEqualTo(new Telemetry(null, null, 3L, 3.0, 123L, 0.75, Map.of()));
  }

  @Test
  void shouldShowTheStepsOfOpenRoundsWithoutCountingThem() {
    RunMonitor monitor = monitor();
    monitor.graph(10, 1, false);
    monitor.stepped(PeerId.worker(0), 1, new UnpushedSteps(1, 100, 5, 20));
    monitor.stepped(PeerId.worker(0), 1, new UnpushedSteps(3, 300, 4, 40));
    monitor.stepped(PeerId.worker(1), 1, new UnpushedSteps(1, 100, 2, 50));
    RunMonitor.Snapshot shown = monitor.now().withUnpushed();
    assertThat(shown.localSteps()).isEqualTo(4);
    assertThat(shown.tokens()).isEqualTo(400);
    assertThat(shown.trainLoss()).isEqualTo(3.5);
    assertThat(shown.tokensPerSecond()).isEqualTo(10);
    assertThat(monitor.now().tokens()).isZero();
    monitor.decided(60, new Decision.Left(PeerId.worker(0), 1, 3));
    giveUp(monitor, 1, 100);
    assertThat(monitor.now().withUnpushed().tokens())
        .as("round 7 was given up, not 1")
        .isEqualTo(100);
  }

  @Test
  void shouldShowARoundOnceWhetherItsReportComesBeforeOrAfterItsPush() {
    RunMonitor monitor = monitor();
    PeerId worker = PeerId.worker(0);
    monitor.stepped(worker, 1, new UnpushedSteps(1, 100, 5, 1));
    monitor.stepped(worker, 2, new UnpushedSteps(1, 100, 5, 3));
    Header push = new Header(1, worker, 1, 1, 1, 0, 1);
    monitor.decided(
        4, new Decision.Applied(push, new RoundReport(2, 200, 2, 5, 0), 0, 1, 1, false));
    assertThat(monitor.now().withUnpushed().tokens()).isEqualTo(300);
    monitor.stepped(worker, 1, new UnpushedSteps(2, 200, 5, 5));
    assertThat(monitor.now().withUnpushed().tokens()).isEqualTo(300);
  }

  private static Telemetry after(RunMonitor monitor) {
    monitor.validated(5, new Validation(Score.of(1), null, null, null));
    return monitor.now().telemetry();
  }

  private static void push(RunMonitor monitor, long round, int steps, double meanLoss) {
    Header push = new Header(1, PeerId.worker(0), 1, 1, round, 0, round);
    RoundReport report =
        new RoundReport(steps, 10L * steps, 1, meanLoss, 0, 4L * steps, Coverage.ALL, 0, null);
    monitor.decided(round, new Decision.Applied(push, report, 0, 1, round, false));
  }

  @Test
  void aLongRoundShouldOutweighAShortOneBeforeIt() {
    RunMonitor monitor = monitor();
    push(monitor, 1, 6, 1.642);
    monitor.stepped(PeerId.worker(0), 2, new UnpushedSteps(50, 500, 0.002, 2));
    assertThat(monitor.now().withUnpushed().trainLoss()).isEqualTo(0.002);
    push(monitor, 2, 94, 0.001);
    assertThat(monitor.now().trainLoss()).isEqualTo(0.001);
    assertThat(Objects.requireNonNull(monitor.trainingLoss().byWorker()).worstLoss())
        .isEqualTo(0.001);
  }

  @Test
  void shouldNotShowTheStepsOfAWorkerWhosePushesAreUnusable() {
    RunMonitor monitor = monitor();
    Header push = new Header(1, PeerId.worker(0), 1, 1, 1, 0, 1);
    monitor.decided(1, new Decision.Refused(push, Refusal.NORM_TOO_LARGE, ""));
    monitor.stepped(PeerId.worker(0), 2, new UnpushedSteps(1, 100, 50, 2));
    assertThat(monitor.now().withUnpushed().tokens()).isZero();
  }

  @Test
  void doubtsShouldNameTheMachineAndSurviveAResume() {
    RunMonitor monitor = monitor();
    monitor
        .machines()
        .registered(PeerId.worker(0), new WorkerMachine("attic", null, null, null, false));
    push(monitor, 7, 1, 2);
    monitor.decided(8, new Decision.Outlier(PeerId.worker(0), true, "too long"));
    RunMonitor resumed = monitor();
    resumed.restoreCounters(monitor.counters());
    assertThat(resumed.doubts().all())
        .containsExactly(
            new WorkerDoubt(
                "worker-0", "attic", "it was marked as an outlier: too long", 6L, null));
  }

  @Test
  void shortRoundsShouldBeAveraged() {
    RunMonitor monitor = monitor();
    push(monitor, 1, 1, 2);
    push(monitor, 2, 1, 1);
    assertThat(monitor.now().trainLoss()).isCloseTo(1.9, within(1e-12));
  }

  @Test
  void rewardsShouldHavePointsWithinARoundAndNoLoss() {
    List<Metric> log = new ArrayList<>();
    RunMonitor monitor = new RunMonitor(1000, log::add);
    monitor.reportRewards(
        16, () -> List.of(new RewardedAnswer("q", "", "x".repeat(5000) + "42", 1, false)));
    TaskScore start = new TaskScore(0.25, 0.1, 0.5, true, 16, 0, 0, 0, 0, 0, Map.of(), 0);
    monitor.awaitUntrained();
    monitor.stepped(PeerId.worker(0), 9, new UnpushedSteps(1, 10, -0.01, 1));
    monitor.untrained(
        2, new Validation(null, null, null, null, Map.of(), start, List.of(), null, Map.of()));
    monitor.stepped(PeerId.worker(0), 9, new UnpushedSteps(2, 20, -0.01, 3));
    push(monitor, 9, 3, -0.01);

    List<Metric.ProgressPoint> points =
        log.stream()
            .filter(Metric.ProgressPoint.class::isInstance)
            .map(Metric.ProgressPoint.class::cast)
            .toList();
    List<RewardProgress> rewards =
        points.stream().flatMap(p -> Stream.ofNullable(p.rewards())).toList();
    assertThat(rewards).extracting(RewardProgress::answers).containsExactly(0L, 16L, 32L, 48L);
    assertThat(points.stream().map(Metric::seconds)).isSorted();
    assertThat(points).allMatch(p -> Double.isNaN(p.trainLoss()));
    assertThat(points.getFirst().heldOut()).isEqualTo(start);
    assertThat(rewards.getLast().samples().getFirst().answer())
        .hasSizeLessThan(1100)
        .endsWith("42");
    assertThat(monitor.trainingLoss().byWorker()).isNull();
  }

  @Test
  void rewardsShouldHaveAForecastWhileTheirStepsGetFaster() {
    RunMonitor monitor = monitor();
    monitor.reportRewards(16, List::of);
    for (int step = 1; step <= 3; step++) {
      monitor.stepped(
          PeerId.worker(0), 1, new UnpushedSteps(step, 10L * step, 0, 10 * Math.sqrt(step)));
    }
    assertThat(monitor.secondsLeft()).isPresent();
  }
}
