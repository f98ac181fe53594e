package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.estafette.actor.control.Origin;
import org.estafette.actor.server.RunResult;
import org.estafette.memory.Footprint;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The vectors that a coordinator really leases, against its footprint. */
@Timeout(180)
@Tag("system")
final class ServerMemoryTest {
  /** Just enough parameters to count as large. */
  private static final int LARGE = 848;

  /** What a server holds for the whole run, outside the port's pools. */
  private static final List<String> UNPOOLED = List.of("outer optimizer", "streams");

  @TempDir Path dir;

  private RunParts parts(int width, int workers, String... more) throws Exception {
    String settings =
        "model.gpt.width %d workers.count %d tokens %d model.batch 1 local-steps.count 1"
                .formatted(width, workers, 16 * 3 * workers)
            + " inner.optimizer sgd inner.rate 0.0001 outer.rule sgd evaluation.batches 1"
            + " evaluation.every 0.3 evaluation.sample 0 checkpoint.every 3s";
    return TinyRuns.parts(
        TinyRuns.text(dir),
        Stream.concat(Stream.of(settings.split(" ")), Stream.of(more)).toArray(String[]::new));
  }

  private static long bytes(RunParts parts) {
    return parts.model().layout().length() * Float.BYTES;
  }

  private static long pooled(RunParts parts, int local, int remote) {
    return parts.exchange().footprint(local, remote).items().stream()
            .filter(item -> !UNPOOLED.contains(item.purpose()))
            .mapToLong(Footprint.Item::bytes)
            .sum()
        / bytes(parts);
  }

  @Test
  void aLargeModelShouldNeedFourVectorsForAnyNumberOfNodes() throws Exception {
    try (RunParts parts = parts(LARGE, 8)) {
      assertThat(PortPlan.large(bytes(parts))).isTrue();
      assertThat(pooled(parts, 0, 2)).isEqualTo(4);
      assertThat(pooled(parts, 0, 8)).isEqualTo(4);
      assertThat(pooled(parts, 1, 0)).isEqualTo(2);
    }
  }

  @Test
  @Tag("nightly")
  void eightWorkersOfALargeModelShouldStayWithinFourVectors() throws Exception {
    assertWithinFootprint(LARGE, 8, "strategy", "async");
  }

  @ParameterizedTest
  @CsvSource({
    "outer.rule, delayed-nesterov",
    "strategy, sync",
    "staleness.compensation, 0.1",
    "exchange.codec, 8-bit"
  })
  @Tag("nightly")
  void aCoordinatorShouldStayWithinItsFootprint(String key, String value) throws Exception {
    assertWithinFootprint(16, 3, key, value);
  }

  private void assertWithinFootprint(int width, int workers, String key, String value)
      throws Exception {
    try (RunParts parts = parts(width, workers, key, value);
        Coordinator coordinator =
            Coordinator.start(
                new Coordinator.Plan(
                    System.nanoTime(),
                    parts,
                    new RunMonitor(parts.config().tokens(), metric -> {}),
                    parts.checkpoints(dir.resolve("checkpoints"), 1, "memory"),
                    null,
                    0,
                    workers,
                    Origin.none(parts.config().name())));
        Node _ =
            WorkerRole.start(
                new WorkerRole.Plan(
                    coordinator.address(),
                    "127.0.0.1",
                    0,
                    "n",
                    workers,
                    0,
                    ConfigReader.set(Map.of("akka.loglevel", "WARNING")),
                    n -> {}),
                false)) {
      RunResult ended = coordinator.result().get(150, TimeUnit.SECONDS);
      assertThat(ended.finished()).isTrue();
      assertThat(CheckpointStore.verify(ended.checkpoint()).ok()).isTrue();
      assertThat((long) coordinator.port().mostLeased()).isBetween(2L, pooled(parts, 0, workers));
    }
  }

  @Test
  void workersBesideTheServerShouldNeedNoReceiveBuffers() throws Exception {
    try (RunParts parts = parts(LARGE, 2, "history.record", "true")) {
      TinyCluster run = new TinyCluster(parts, dir, 2);
      run.history();
      assertThat(run.bytesSent).isGreaterThan(2 * run.monitor.now().version() * bytes(parts));
      // The workers' pushes are leased from the same port.
      assertThat((long) run.mostLeased).isLessThanOrEqualTo(pooled(parts, 2, 0) + 2);
    }
  }
}
