package org.estafette.training.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.training.record.Lines.append;
import static org.estafette.training.record.Lines.note;
import static org.estafette.training.record.Lines.point;
import static org.estafette.training.record.Lines.push;
import static org.estafette.training.record.Lines.totals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsDigestTest {
  private RunFolder run;
  private Path log;

  @BeforeEach
  void log(@TempDir Path folder) throws IOException {
    run = RunFolder.createAt(folder.resolve("run"));
    log = run.metrics();
  }

  private static List<Metric> pushes(int from, int to) {
    List<Metric> lines = new ArrayList<>();
    for (int i = from; i < to; i++) {
      lines.add(push(i / 8.0, i % 3, i));
    }
    return lines;
  }

  @Test
  void shouldLeaveOutWhatResumesHaveUndone() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Metric> all = new ArrayList<>();
      List<Metric> own = new ArrayList<>();
      double now = 0;
      for (int i = 0; i < 60; i++) {
        boolean resumes = random.nextInt(8) == 0;
        double at = resumes ? now * random.nextDouble() : now + random.nextInt(3);
        all.add(resumes ? OwnLines.start(at, i) : i % 2 == 0 ? push(at, 0, i) : note(at, "a"));
        own.removeIf(line -> line.seconds() > at);
        own.add(all.getLast());
        now = at;
      }
      Files.deleteIfExists(log);
      append(log, all);
      for (double until : new double[] {0, 5, 20, 1000}) {
        assertThat(MetricsDigest.upTo(log, until))
            .as("seed %s until %s", seed, until)
            .isEqualTo(own.stream().filter(line -> line.seconds() <= until).toList());
      }
    }
  }

  @Test
  void shouldNotReportTheBestLossOfUndoneSteps() throws IOException {
    // The note of an earlier release comes late, so the time need not go back at all.
    Metric formerNote = note(5, "server of epoch 2 goes on from version 10, counter 10: abc");
    for (Metric start : List.of(OwnLines.start(1, 10), formerNote)) {
      Files.deleteIfExists(log);
      append(log, List.of(point(1, 10, 2.5), point(2, 20, 1.25), start, point(6, 30, 1.75)));
      Report.write(run.report(), run);
      assertThat(run.report()).content().contains("best 1.7500").doesNotContain("1.25,");
    }
  }

  @Test
  void shouldStillShowWhyARunWasResumed() throws IOException {
    Metric kill = new Metric.FaultRecord(9, 1, "kill", "server", "began", "it is killed", 0);
    append(log, List.of(push(8, 0, 1), kill, OwnLines.start(5, 1)));
    assertThat(MetricsDigest.of(log).lines()).containsExactly(kill, OwnLines.start(5, 1));
  }

  @Test
  void shouldNotTakeTheSummaryOfAnEarlierEnd() throws IOException {
    run.writeSummary(SampleRun.of("a", 1, 100_000, 1.6, 1).summary());
    Files.setLastModifiedTime(run.summary(), FileTime.fromMillis(0));
    append(log, List.of(new Metric.RunEvent(9, Metric.RunKind.STOPPING, "finished")));
    assertThat(FolderContents.load(run).summary()).isNotNull();
    append(log, List.of(OwnLines.start(5, 1)));
    assertThat(FolderContents.load(run).summary()).isNull();
  }

  @Test
  void shouldKeepTotalsAndCurvesInABoundedNumberOfLines() throws IOException {
    List<Metric> all = new ArrayList<>();
    WorkerMachine machine = new WorkerMachine("pi", "4 cores", "TLS", true, false);
    all.add(new Metric.WorkerEvent(0, "worker-9", Metric.Kind.JOINED, "").on(machine));
    for (int i = 1; i <= 12_000; i++) {
      all.add(push(i, i % 3, i));
      all.add(point(i, i, i == 777 ? 0.5 : 2.0));
      all.add(new Metric.WorkerEvent(i, "worker-1", Metric.Kind.JOINED, ""));
    }
    append(log, all);
    MetricsDigest digest = MetricsDigest.of(log);
    assertThat(digest.lines()).hasSizeLessThan(11_000).contains(all.getFirst());
    assertThat(digest.omittedEvents()).isEqualTo(11_000);
    assertThat(totals(digest.lines())).isEqualTo(totals(all));
    assertThat(digest.progress())
        .startsWith(point(1, 1, 2.0))
        .contains(point(777, 777, 0.5))
        .endsWith(point(12_000, 12_000, 2.0));
    long before = 0;
    for (Metric.ProgressPoint point : digest.progress()) {
      assertThat(point.tokens() - before).isBetween(1L, 60L);
      before = point.tokens();
    }
  }

  @Test
  void shouldReadTheLinesOfALongLogOnlyOnce() throws IOException {
    List<Metric> all = pushes(0, 8000);
    append(log, all);
    // A blank line makes the log long at little cost.
    Files.writeString(log, " ".repeat(16_000_000) + "\n", StandardOpenOption.APPEND);
    MetricsDigest.of(log);
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      file.seek(100_000);
      file.writeBytes("\nwhoever reads this fails\n");
    }
    append(log, pushes(8000, 9000));
    assertThat(totals(MetricsDigest.of(log).lines())).isEqualTo(totals(pushes(0, 9000)));
    assertThatThrownBy(() -> MetricsDigest.upTo(log, 500))
        .as("a sum cannot be taken apart")
        .hasMessageMatching("(?s).*metrics.jsonl line \\d+ is not a metric.*");
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      file.writeBytes(" ");
    }
    assertThatThrownBy(() -> MetricsDigest.of(log))
        .as("it is another log now")
        .isInstanceOf(IOException.class);
  }

  @Test
  void shouldSkipATornLastLineAndADamagedDigest() throws IOException {
    append(log, pushes(0, 3));
    Files.writeString(log, "{\"type\":\"push\",\"seconds\":1", StandardOpenOption.APPEND);
    Files.writeString(SavedDigest.beside(log), "{\"bytes\":");
    assertThat(MetricsDigest.of(log).lines()).isEqualTo(pushes(0, 3));
  }

  @Test
  void shouldCopyALogUpToACheckpointWithItsValidation() throws IOException {
    List<Metric> own = List.of(push(1, 0, 1), point(1, 10, null), point(3, 10, 2.0));
    append(log, own);
    append(log, List.of(OwnLines.start(3, 10), push(4, 0, 2), point(4, 20, 1.0)));
    Path copy = log.resolveSibling("copy");
    MetricsEnd.copyUpTo(log, MetricsEnd.afterValidation(log, 10, 1), copy);
    assertThat(TestMetrics.read(copy)).hasSize(4).startsWith(own.toArray(Metric[]::new));
  }
}
