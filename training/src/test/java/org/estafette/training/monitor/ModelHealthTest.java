package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.Random;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.model.Score;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Trend;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A run whose loss has fallen from 10 to a noisy 3 within 200 versions. */
final class ModelHealthTest {
  private final Random noise = new Random(1);
  private RunMonitor monitor = new RunMonitor(1_000_000, _ -> {});
  private long version;

  @BeforeEach
  void learn() {
    for (int i = 0; i < 200; i++) {
      push(3 + 7 * Math.exp(-i / 10.0));
    }
  }

  private static Header header(int slot) {
    return new Header(1, PeerId.worker(slot), 1, 1, 1, 0, 1);
  }

  private void push(double loss) {
    RoundReport report = new RoundReport(1, 32, 1, loss + 0.1 * noise.nextGaussian(), 0);
    monitor.decided(1, new Decision.Applied(header(0), report, 0, 1, ++version, false));
  }

  private void push(int rounds, double loss) {
    for (int i = 0; i < rounds; i++) {
      push(loss);
    }
  }

  private void validate(double loss) {
    FineTuneResult.Best best = new FineTuneResult.Best(3, 32, "best", null, false);
    Trend trend =
        new Trend(Trend.Start.RANDOM, 10.0, loss, best, null, false, "", Trend.Chance.UNTESTED);
    monitor.validated(2, new Validation(Score.of(loss), null, null, null).with(trend), 0);
  }

  private ModelHealth.Saved saved() {
    return Objects.requireNonNull(monitor.lossWatch().health().now());
  }

  private void resume() {
    ModelHealth.Saved saved = saved();
    monitor = new RunMonitor(1_000_000, _ -> {});
    monitor.resume(32 * version, version, version, version);
    monitor.lossWatch().health().resume(saved, version);
  }

  @Test
  void aSlowDivergenceShouldNotPassForHealthy() {
    validate(3);
    for (int i = 0; i < 3000; i++) {
      push(3 + i / 1000.0);
    }
    assertThat(saved().version()).as("within 0.3 of the lowest loss").isBetween(200L, 500L);
    validate(6);
    push(5, 6);
    assertThat(monitor.lossWatch().isDiverging()).as("although below the first loss").isTrue();
  }

  @Test
  void aDivergenceRightAfterAResumeShouldLeadBackToItsCheckpointAlsoAfterAnother() {
    resume();
    push(3); // It was measured before the first update.
    resume();
    push(10, 15_000);
    resume();
    push(30, 7);
    assertThat(saved().version()).isEqualTo(200);
    assertThat(monitor.lossWatch().isDiverging()).isTrue();
  }

  @Test
  void aRunThatRecoversShouldBeHealthyAgain() {
    push(10, 30);
    assertThat(monitor.lossWatch().isDiverging()).isTrue();
    assertThat(saved().version()).isBetween(180L, 199L);
    push(35, 3);
    validate(3.1);
    assertThat(monitor.lossWatch().isDiverging()).as("before the average has caught up").isFalse();
    push(65, 3);
    assertThat(monitor.lossWatch().isDiverging()).isFalse();
    assertThat(saved().version()).isGreaterThan(290);
  }

  @Test
  void refusedRoundsShouldCountOnlyIfNoWorkerDoesBetter() {
    RoundReport report = new RoundReport(1, 32, 1, 3, 1);
    monitor.decided(1, new Decision.Applied(header(1), report, 0, 1, ++version, false));
    for (int slot : new int[] {1, 0}) {
      for (int i = 0; i < 10; i++) {
        monitor.decided(1, new Decision.Refused(header(slot), Refusal.DIVERGED, ""));
      }
      assertThat(monitor.lossWatch().health().isFailing()).isEqualTo(slot == 0);
    }
  }

  @Test
  void harderDataShouldRaiseNoAlarmAndBecomeUsual() {
    resume();
    push(30, 6);
    validate(3);
    push(30, 6);
    assertThat(monitor.lossWatch().trainingAlarm()).isEmpty();
    assertThat(saved().version()).isGreaterThan(240);
  }
}
