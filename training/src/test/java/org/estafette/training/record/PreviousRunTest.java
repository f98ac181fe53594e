package org.estafette.training.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PreviousRunTest {
  @TempDir Path runs;

  /** A run that began and ended at these seconds; its loss is where it ended. */
  private RunFolder run(String name, String data, long began, long ended) throws IOException {
    RunFolder folder = RunFolder.createAt(runs.resolve(name));
    folder.writeConfig("estafette { data.path = \"" + data + "\", seed = " + began + " }");
    try (MetricsLog log = MetricsLog.open(folder.metrics())) {
      for (int i = 1; i <= 3; i++) {
        log.append(
            TestMetrics.progress(
                i, 10 * i, i, ended, null, null, 1, i, 1, Pushes.NONE, Staleness.NONE));
        log.append(new Metric.RunEvent(i, Metric.RunKind.NOTE, "between"));
      }
    }
    Files.setLastModifiedTime(folder.config(), FileTime.fromMillis(began * 1000));
    Files.setLastModifiedTime(folder.metrics(), FileTime.fromMillis(ended * 1000));
    return folder;
  }

  @Test
  void shouldPickTheNewestFinishedRunOnTheSameData() throws IOException {
    run("old", "a.txt", 10, 20);
    run("newer", "a.txt", 30, 40);
    run("of-other-data", "b.txt", 50, 60);
    run("beside-it", "a.txt", 65, 90);
    Files.createDirectory(runs.resolve("no-run"));
    Files.writeString(
        RunFolder.createAt(runs.resolve("broken")).metrics(), "{\"type\":\"progress\",");
    RunFolder now = run("now", "a.txt", 70, 70);
    PreviousRun previous = PreviousRun.of(now);
    assertThat(previous.name()).isEqualTo("newer");
    assertThat(previous.progress())
        .extracting(Metric.ProgressPoint::tokens)
        .containsExactly(10L, 20L, 30L);
    assertThat(PreviousRun.of(new RunFolder(runs.resolve("of-other-data"))))
        .isSameAs(PreviousRun.NONE);
  }

  @Test
  void shouldBeTheBaselineInTheReport() throws IOException {
    run("former <i>", "a.txt", 10, 20);
    RunFolder now = run("now", "a.txt", 70, 80);
    Report.write(now.report(), now);
    String page = Files.readString(now.report());
    assertThat(page)
        .contains("Dashed: the last run, former &lt;i&gt;.", "\"previous\":{\"name\":\"former ")
        .contains("<a href=\"logs/estafette.log\">");
    Path elsewhere = Files.createDirectory(runs.resolve("my reports")).resolve("r.html");
    Report.write(elsewhere, now);
    assertThat(Files.readString(elsewhere)).contains("<a href=\"../now/logs/estafette.log\">");
  }

  @Test
  void shouldFindTheLastPointWithTheNewestValidationAtTheEndOfALongLog() throws IOException {
    Path file = runs.resolve("metrics.jsonl");
    try (MetricsLog log = MetricsLog.open(file)) {
      for (int i = 1; i <= 20_000; i++) {
        log.append(
            TestMetrics.progress(
                i, i, i, 1, i == 3 ? 7.5 : null, null, 1, i, 1, Pushes.NONE, Staleness.NONE));
      }
    }
    assertThat(Files.size(file)).isGreaterThan(3 << 20);
    Metric.ProgressPoint last = (Metric.ProgressPoint) MetricsEnd.lastValidated(file).getFirst();
    assertThat(last.tokens()).isEqualTo(20_000);
    assertThat(last.validationLoss()).isEqualTo(7.5);
    assertThat(MetricsEnd.lastValidated(runs.resolve("none"))).isEmpty();
  }
}
