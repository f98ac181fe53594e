package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs on generated images. */
final class ImageRunsTest {
  @TempDir Path dir;

  @Test
  void shouldReportTheAccuracyOfImages() throws Exception {
    List<Metric> images = new ArrayList<>();
    try (RunParts parts =
        TinyRuns.parts(
            TinyRuns.text(dir),
            "data.kind",
            "images",
            "data.partition",
            "balanced-dirichlet",
            "data.images.side",
            "8",
            "data.images.classes",
            "2",
            "data.images.rows",
            "600",
            "data.images.validation-rows",
            "160",
            "model.kind",
            "convnet",
            "model.convnet.channels",
            "[8, 8]",
            "model.convnet.groups",
            "2",
            "model.batch",
            "16",
            "tokens",
            "6400",
            "evaluation.batches",
            "10")) {
      RunMonitor monitor = new RunMonitor(6400, images::add);
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.run(() -> false, at -> {});
        run.validate();
      }
      assertThat(monitor.now().validated().validationAccuracy()).isNotNull().isBetween(0.7, 1.0);
    }
    assertThat(images.getLast())
        .isInstanceOfSatisfying(
            Metric.ProgressPoint.class,
            point -> assertThat(point.validationAccuracy()).isNotNull().isBetween(0.7, 1.0));
  }

  @ParameterizedTest
  @CsvSource({"text, 10, needs images", "images, 50000, rows=20000"})
  void shouldRefuseDataThatDoesNotSuit(String data, String classes, String message) {
    assertThatThrownBy(() ->
            TinyRuns.parts(
                TinyRuns.text(dir),
                "model.kind",
                "convnet",
                "data.kind",
                data,
                "data.images.classes",
                classes))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }
}
