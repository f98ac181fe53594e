package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.junit.jupiter.api.Test;

final class DivergedRoundsTest {
  private final RunMonitor monitor = new RunMonitor(1000, _ -> {});
  private double now;

  private void joinsAndDiverges(int slot) {
    monitor.decided(now, new Decision.Joined(PeerId.worker(slot), 1));
    Header header = new Header(1, PeerId.worker(slot), 1, 1, 1, 0, 1);
    IntStream.range(0, 30)
        .forEach(_ -> monitor.decided(now++, new Decision.Refused(header, Refusal.DIVERGED, "")));
  }

  @Test
  void workersThatHaveLeftShouldNotStandForOneThatHasNotDiverged() {
    monitor.decided(now, new Decision.Joined(PeerId.worker(0), 1));
    joinsAndDiverges(1);
    monitor.decided(now, new Decision.Left(PeerId.worker(1), 1, 0));
    joinsAndDiverges(2);
    assertThat(monitor.divergenceReason()).isEmpty();

    joinsAndDiverges(0);
    monitor.decided(now, new Decision.Left(PeerId.worker(0), 1, 0));
    assertThat(monitor.divergenceReason()).contains("rounds of all workers diverged");
  }
}
