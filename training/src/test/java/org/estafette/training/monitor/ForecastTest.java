package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.training.record.WorkerMachine;
import org.junit.jupiter.api.Test;

/** A step has 100 tokens, and the run 1,000 steps. */
final class ForecastTest {
  private static final PeerId HERE = PeerId.worker(0);
  private static final PeerId THERE = PeerId.worker(1);

  private final RunMonitor monitor = new RunMonitor(100_000, _ -> {});
  private final Forecast forecast = monitor.forecast();
  private double now;
  private long round;

  ForecastTest() {
    monitor.machines().registered(HERE, new WorkerMachine("here", null, null, null, true));
  }

  private void push(PeerId worker, int steps) {
    Header header = new Header(1, worker, 1, 0, 0, 0, ++round);
    RoundReport report = new RoundReport(steps, 100L * steps, 1, 2, 0);
    monitor.decided(now, new Decision.Applied(header, report, 0, 1, round, false));
  }

  /** Rounds of one step, which these workers end together. */
  private void train(int rounds, double seconds, PeerId... workers) {
    for (int i = 0; i < rounds; i++) {
      now += seconds;
      List.of(workers).forEach(worker -> push(worker, 1));
    }
  }

  private double stepsLeft() {
    return 1000 - monitor.now().localSteps();
  }

  private void assertLeft(double seconds) {
    assertThat(monitor.secondsLeft().orElseThrow()).isCloseTo(seconds, withinPercentage(5));
  }

  @Test
  void theFirstFigureShouldNotCountTheStartOrTheColdSteps() {
    now = 30;
    List<Double> shown = new ArrayList<>();
    double[] cold = {40, 12, 6, 3, 3, 1.1};
    for (int step = 0; step < 60; step++) {
      train(1, step < cold.length ? cold[step] : 1, HERE);
      monitor.secondsLeft().ifPresent(left -> shown.add(left / stepsLeft()));
    }
    assertThat(shown).isNotEmpty().allSatisfy(share -> assertThat(share).isBetween(0.95, 1.2));
  }

  @Test
  void stepsBesideTheValidationOfTheUntrainedModelShouldNotCount() {
    forecast.validating(now, true);
    train(50, 2, HERE);
    assertThat(monitor.secondsLeft()).isEmpty();
    forecast.validated(now);
    train(17, 1, HERE);
    assertLeft(stepsLeft());
  }

  @Test
  void shouldCountTheValidationsToComeButNoneTwice() {
    forecast.expect(new ValidationWork(0, 5000, 10_000, 20_000));
    train(10, 1, HERE);
    assertLeft(990 + 9 * 50 + 200);
    train(90, 1, HERE);
    for (int i = 0; i < 4; i++) {
      forecast.validating(now, false);
      train(50, 2, HERE);
      forecast.validated(now);
      train(50, 1, HERE);
    }
    assertThat(monitor.secondsLeft().orElseThrow())
        .isCloseTo(500 + 5 * 50 + 200, withinPercentage(20));
  }

  @Test
  void theFigureShouldNotFallWhenTheFirstValidationBegins() {
    forecast.expect(new ValidationWork(0, 5000, 10_000, 0));
    train(10, 1, HERE);
    double before = monitor.secondsLeft().orElseThrow();
    forecast.validating(now, false);
    assertLeft(before);
  }

  @Test
  void otherMachinesShouldNotShortenTheLastValidation() {
    forecast.expect(new ValidationWork(0, 0, 10_000, 20_000));
    train(10, 1, HERE, THERE);
    assertLeft(stepsLeft() / 2 + 200);
  }

  @Test
  void aCoordinatorWithoutWorkersShouldValidateAsFastAsItDidBefore() {
    forecast.expect(new ValidationWork(5000, 0, 10_000, 5000));
    forecast.validating(now, true);
    now = 400;
    forecast.validated(now);
    train(17, 1, THERE);
    assertLeft(stepsLeft() + 400);
  }

  @Test
  void shouldFollowAWorkerThatJoinsAndLeaves() {
    train(200, 1, HERE);
    assertLeft(stepsLeft());
    train(2, 1, HERE, THERE);
    assertLeft(stepsLeft() / 2);
    monitor.decided(now, new Decision.Left(THERE, 1, 0));
    assertLeft(stepsLeft());
    monitor.decided(now, new Decision.Left(HERE, 1, 0));
    assertThat(monitor.secondsLeft()).isEmpty();
  }

  @Test
  void aWorkerThatFallsSilentShouldNoLongerCount() {
    train(100, 1, HERE, THERE);
    train(10, 1, HERE);
    assertLeft(stepsLeft());
  }

  @Test
  void longRoundsShouldGiveAFigureBeforeTheFirstPushAndThenCountTheExchanges() {
    for (int rounds = 0; rounds < 6; rounds++) {
      for (int step = 1; step <= 30; step++) {
        monitor.stepped(HERE, round + 1, new UnpushedSteps(step, 100L * step, 2, ++now));
      }
      if (rounds == 0) {
        assertLeft(970);
      }
      now += 15;
      push(HERE, 30);
    }
    assertLeft(1.5 * stepsLeft());
  }

  @Test
  void aRunWithoutStepsLeftShouldHaveNoFigure() {
    train(1000, 1, HERE);
    assertThat(monitor.secondsLeft()).isEmpty();
  }
}
