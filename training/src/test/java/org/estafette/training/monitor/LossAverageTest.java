package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.memory.Coverage;
import org.junit.jupiter.api.Test;

final class LossAverageTest {
  /** The loss is 2 in the first ten steps and then 0.001, and ever more tokens of a step count. */
  @Test
  void aRunOfOneRoundShouldShowTheLossOfItsLastSteps() {
    RunMonitor monitor = new RunMonitor(10_000, metric -> {});
    PeerId worker = PeerId.worker(0);
    double sum = 0;
    long counted = 0;
    for (int step = 1; step <= 100; step++) {
      counted += step;
      sum += step * (step <= 10 ? 2 : 0.001);
      if (step % 7 == 0) {
        monitor.stepped(
            worker,
            1,
            new UnpushedSteps(step, 100L * step, sum / counted, step, counted, (double) step));
      }
    }
    assertThat(monitor.now().withUnpushed().trainLoss()).isCloseTo(0.001, within(1e-4));
    RoundReport all =
        new RoundReport(100, 10_000, 100, sum / counted, 0, counted, Coverage.ALL, 0, null);
    monitor.decided(
        100, new Decision.Applied(new Header(1, worker, 1, 1, 1, 0, 1), all, 0, 1, 1, false));
    assertThat(all.meanLoss()).isGreaterThan(0.02);
    assertThat(monitor.now().trainLoss()).isCloseTo(0.001, within(1e-4));
  }
}
