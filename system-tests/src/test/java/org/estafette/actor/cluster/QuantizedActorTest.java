package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs with quantized pushes: they learn, and what arrives is what was sent. */
@Timeout(60)
@Tag("system")
final class QuantizedActorTest {
  private static final int WORKERS = 2;

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({"async, 8-bit, true", "async, top-k, false", "sync, 2-bit, false"})
  void shouldLearnFromPushesAndAnswersThatAreSmall(String strategy, String codec, boolean overlap)
      throws Exception {
    try (RunParts parts =
        TinyRuns.parts(
            TinyRuns.text(dir),
            "strategy",
            strategy,
            "exchange.codec",
            codec,
            "exchange.overlap",
            Boolean.toString(overlap),
            "history.record",
            "true")) {
      Path folder = Files.createDirectories(dir.resolve("run"));
      TinyCluster run = new TinyCluster(parts, folder, WORKERS);
      run.history();
      List<Metric.PushRecord> pushes = run.pushes();
      assertThat(pushes).noneMatch(p -> p.outcome() == Metric.PushStatus.REFUSED);
      assertThat(pushes.getLast().loss()).isLessThan(pushes.getFirst().loss() - 0.2);
      // Parameters to begin with, then a push and its answer each; plus header overhead.
      long plain = Float.BYTES * parts.model().layout().length();
      long tensors = 2 * pushes.size() * (plain / 3) + WORKERS * plain;
      assertThat(run.bytesSent).isLessThan(tensors + 1000L * (2 * pushes.size() + WORKERS));
      assertThat(plain / 3).as("what is saved").isGreaterThan(5_000L);
    }
  }
}
