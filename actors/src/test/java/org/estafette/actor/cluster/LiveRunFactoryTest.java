package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.control.Origin;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.Metric;
import org.estafette.training.run.PausableClock;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status of a resumed run in which a worker was marked as an outlier. */
final class LiveRunFactoryTest {
  private static final List<Metric> PAST =
      List.of(
          new Metric.WorkerEvent(1, "worker-0", Metric.Kind.JOINED, "incarnation 1", 1, null),
          new Metric.WorkerEvent(2, "worker-0", Metric.Kind.OUTLIER, "against the others"));

  @TempDir Path dir;

  private WorkerStatus resumed(String... settings) throws Exception {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), settings)) {
      RunMonitor monitor = new RunMonitor(1000, metric -> {});
      Origin home = new Origin("tiny", "test", PAST::forEach, null, hocon -> {}, null);
      LiveRun live =
          LiveRunFactory.begin(
              1, parts.config(), monitor, home, 1, new PausableClock(0), new CompletableFuture<>());
      monitor.decided(3, new Decision.Joined(PeerId.worker(0), 2));
      return live.workers().getFirst();
    }
  }

  @Test
  void anOutlierMarkShouldBeKeptIfDetectionIsOn() throws Exception {
    assertThat(resumed().standing().outlier()).isEqualTo("against the others");
  }

  @Test
  void anOutlierMarkShouldBeClearedIfDetectionIsOff() throws Exception {
    WorkerStatus worker = resumed("guard.outliers", "false");
    assertThat(worker.live()).isTrue();
    assertThat(worker.standing().outlier()).isNull();
  }
}
