package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.model.Score;
import org.estafette.training.record.Metric;
import org.estafette.training.record.Metric.ProgressPoint;
import org.estafette.training.record.PreviousRun;
import org.junit.jupiter.api.Test;

/** The points and the status of a run of a week, in which a push of 1,000 tokens takes a second. */
final class ProgressPointsTest {
  private static final int WEEK = 604_800;
  private static final PeerId WORKER = PeerId.worker(0);

  private final List<ProgressPoint> points = new ArrayList<>();
  private final RunMonitor monitor =
      new RunMonitor(
          1000L * WEEK,
          metric -> {
            if (metric instanceof ProgressPoint point) {
              points.add(point);
            }
          });
  private double now;
  private long version;
  private final LiveRun live =
      new LiveRun(
          new LiveRun.Identity(1, "r", "", "async", "server", false, 1, 1, null),
          monitor,
          () -> now,
          "",
          () -> PreviousRun.NONE);

  ProgressPointsTest() {
    monitor.follow(live);
    monitor.decided(0, new Decision.Joined(WORKER, 1));
    monitor.graph(0, 1, false);
  }

  private void push(double seconds, long tokens) {
    now += seconds;
    version++;
    Header header = new Header(1, WORKER, 1, 1, version, 0, version);
    RoundReport report = new RoundReport(10, tokens, seconds, 2 + 3.5 / (double) version, 0);
    monitor.decided(now, new Decision.Applied(header, report, 0, 1, version, false));
  }

  private void pushUntil(double end) {
    while (now < end) {
      push(1, 1000);
    }
  }

  private void step(long steps, double meanLoss) {
    now += 1;
    monitor.stepped(WORKER, version + 1, new UnpushedSteps(steps, 100 * steps, meanLoss, now));
  }

  private static Validation validation(double loss) {
    return new Validation(Score.of(loss), null, null, null);
  }

  @Test
  void shouldHaveUsefulPointsAfterAMinuteAndFewAfterAWeek() {
    pushUntil(60);
    assertThat(points).hasSize(60);
    assertThat(points.getFirst().trainLoss()).isEqualTo(5.5);

    while (now < WEEK) {
      push(20, 20_000);
    }

    assertThat(points).hasSizeBetween(10_000, 11_000);
    for (int i = 1; i < points.size(); i++) {
      assertThat(points.get(i).seconds() - points.get(i - 1).seconds()).isBetween(1.0, 60.0);
    }
    List<ProgressPoint> history = live.history(1500).progress();
    assertThat(history)
        .hasSizeBetween(1000, 1500)
        .startsWith(points.getFirst())
        .endsWith(points.getLast());
    assertThat(history).filteredOn(p -> p.seconds() <= 60).hasSizeGreaterThan(8);
  }

  @Test
  void shouldEndAtTheLastStepThatCounts() {
    pushUntil(10_003);
    step(5, 9);

    monitor.endSteps(now);
    step(6, 9);
    monitor.end();

    ProgressPoint last = points.getLast();
    assertThat(last.reportedTokens()).isEqualTo(10_003_000);
    assertThat(last.trainLoss()).isEqualTo(monitor.now().trainLoss());
    // A resume leaves out the lines that are later than its checkpoint.
    assertThat(last.seconds()).isEqualTo(monitor.counters().seconds());
    assertThat(live.status().progress().unpushedTokens()).isZero();
  }

  @Test
  void shouldDrawTheStepsOfALongRoundWithoutCountingThem() {
    step(1, 5);
    step(2, 4);

    assertThat(points).extracting(ProgressPoint::tokens).containsExactly(0L, 0L);
    assertThat(points).extracting(ProgressPoint::reportedTokens).containsExactly(100L, 200L);
    assertThat(points).extracting(ProgressPoint::trainLoss).containsExactly(5.0, 4.0);
    assertThat(live.status().progress().unpushedTokens()).isEqualTo(200);
  }

  @Test
  void shouldPlaceAValidationAtTheTokensOfItsModel() {
    pushUntil(9);

    monitor.validated(now, validation(3), 4000);

    assertThat(points.getLast().tokens()).isEqualTo(9000);
    assertThat(points.getLast().tokensOfValidation()).isEqualTo(4000);
  }

  @Test
  void shouldShowThePointsThatWaitForTheUntrainedModel() {
    monitor.awaitUntrained();
    pushUntil(3);
    assertThat(points).isEmpty();
    assertThat(live.history(100).progress()).hasSize(3);

    monitor.untrained(now, validation(6));

    assertThat(points).extracting(ProgressPoint::tokens).containsExactly(0L, 1000L, 2000L, 3000L);
    assertThat(live.history(100).progress()).isEqualTo(points);
  }

  @Test
  void theThroughputShouldFollowTheSpeedAndIgnoreLostSteps() {
    pushUntil(600);
    assertThat(live.status().progress().tokensPerSecond()).isEqualTo(1000);

    for (int steps = 1; steps <= 40; steps++) {
      step(steps, 2);
    }
    assertThat(live.status().progress().tokensPerSecond()).isEqualTo(100);
    assertThat(points.getLast().tokensPerSecond()).isEqualTo(100);

    monitor.decided(now, new Decision.Wasted(WORKER, 1, version + 1, 40, 4000, "too stale"));
    push(1, 100);
    assertThat(live.status().progress().tokensPerSecond()).isEqualTo(100);

    monitor.event(now, Metric.RunKind.PAUSED, "paused by ada");
    assertThat(live.status().progress().tokensPerSecond()).isZero();
  }

  @Test
  void theThroughputShouldNotOutliveItsStepsIfAllPushesAreRefused() {
    pushUntil(100);

    monitor.tick(110, false);
    assertThat(monitor.now().rate()).isEqualTo(1000);
    monitor.tick(200, false);
    assertThat(monitor.now().rate()).isZero();
    assertThat(points.getLast().tokensPerSecond()).isZero();
  }

  @Test
  void aShortRoundShouldNotDecideAWorkersSpeed() {
    for (int i = 0; i < 100; i++) {
      push(0.1, 1000);
    }
    push(0.004, 1000);

    assertThat(live.workers().getFirst().work().stepsPerSecond()).isCloseTo(100, within(2.0));
  }

  @Test
  void aStallShouldShowUntilTheNextStep() {
    pushUntil(10_003);
    now += 12;
    live.waiting(List.of("waiting for worker-0", "waiting for the disk"), true);
    monitor.tick(now, true);

    RunStatus stalled = live.status();
    assertThat(stalled.progress().stalled()).isTrue();
    assertThat(stalled.reason()).isEqualTo("waiting for worker-0");
    assertThat(stalled.warnings()).containsExactly("waiting for the disk");
    assertThat(stalled.progress().tokensPerSecond()).isZero();
    assertThat(stalled.progress().etaSeconds()).isNull();
    assertThat(points.getLast().tokens()).isEqualTo(10_003_000);
    assertThat(points.getLast().tokensPerSecond()).isZero();

    push(1, 1000);
    assertThat(live.status().progress().stalled()).isFalse();
    assertThat(live.status().progress().tokensPerSecond()).isPositive();
  }

  @Test
  void aRunWithoutWorkersOrWithAFrozenServerShouldBeStalled() {
    pushUntil(5);
    live.waiting(List.of(), false);
    monitor.decided(now, new Decision.Left(WORKER, 1, 0));
    assertThat(live.status().reason()).contains("a worker to join");

    now += 20;
    assertThat(live.status().progress().stalled()).isTrue();
    assertThat(live.status().reason()).contains("server", "20.0 s");
  }

  @Test
  void aResumedRunShouldShowItsLastValidationButNotClaimIt() {
    pushUntil(2);
    monitor.validated(now, validation(3));
    RunMonitor resumed = new RunMonitor(1000, _ -> {});

    resumed.restoreValidation(points.getLast());

    assertThat(resumed.shown().validated().validationLoss()).isEqualTo(3);
    assertThat(resumed.now().validated().validationLoss()).isNull();
    resumed.validated(3, validation(2));
    assertThat(resumed.shown().validated().validationLoss()).isEqualTo(2);
  }
}
