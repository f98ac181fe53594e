package org.estafette.training.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.training.record.Lines.note;
import static org.estafette.training.record.Lines.push;
import static org.estafette.training.record.Lines.totals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetricsRecorderTest {
  private static final int WEEK = 7 * 24 * 3600;

  @TempDir Path folder;
  private Path log;

  @BeforeEach
  void log() {
    log = folder.resolve("metrics.jsonl");
  }

  /** Leaves a run with what it has at any later start. */
  private void useUpTheFirstBytes() throws IOException {
    Lines.append(log, List.of(note(0, "x".repeat(10_000_000))));
  }

  @Test
  void shouldWriteEveryLineOfAShortRun() throws IOException {
    List<Metric> all = new ArrayList<>();
    for (int i = 0; i < 5000; i++) {
      all.add(i % 2 == 0 ? push(i / 1000.0, i % 3, i) : note(i / 1000.0, "note " + i));
    }
    try (MetricsRecorder recorder = MetricsRecorder.open(log)) {
      all.forEach(recorder);
      recorder.finish();
    }
    assertThat(TestMetrics.read(log)).isEqualTo(all);
  }

  @Test
  void shouldKeepAWeekOfManyWorkersAndEventsWithinItsBound() throws IOException {
    String text = "x".repeat(2000);
    long pushes = 0;
    try (MetricsRecorder recorder = MetricsRecorder.open(log)) {
      for (int second = 0; second < WEEK; second += 60) {
        // Long names use up the allowance with few lines, which keeps the test quick.
        for (int i = 0; i < 20; i++) {
          recorder.accept(
              new Metric.PushRecord(
                  second,
                  text + pushes++ % 1000,
                  1,
                  1,
                  1,
                  1,
                  2,
                  i,
                  1,
                  Metric.PushStatus.ACCEPTED,
                  null));
        }
        recorder.accept(new Metric.WorkerEvent(second, "w", Metric.Kind.LOST, text));
        recorder.accept(new Metric.WorkerEvent(second, "w", Metric.Kind.NOTE, text));
        recorder.accept(new Metric.RunEvent(second, Metric.RunKind.CHECKPOINT, text));
        recorder.accept(new Metric.FaultRecord(second, 1, "lose", null, "effect", text, 1));
        recorder.accept(note(second, text));
      }
      recorder.finish();
    }
    assertThat(Files.size(log)).isBetween(100_000_000L, 112_000_000L);
    long[] counted = {0, 0};
    MetricsLog.read(
        log,
        line -> {
          if (line instanceof Metric.PushRecord push) {
            counted[0] += push.count();
          } else {
            counted[1] +=
                line instanceof Metric.RunEvent e && e.text().contains(" are left out ")
                    ? Long.parseLong(e.text().substring(0, e.text().indexOf(' ')))
                    : 1;
          }
        });
    assertThat(counted).containsExactly(pushes, 5 * WEEK / 60);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 40})
  void shouldKeepTheTotalsOfFastPushesInFewLinesThatAreInOrder(int workers) throws IOException {
    useUpTheFirstBytes();
    List<Metric> all = new ArrayList<>();
    for (int i = 0; i < 30_000; i++) {
      all.add(push(i / 50.0, i % workers, i));
    }
    try (MetricsRecorder recorder = MetricsRecorder.open(log)) {
      all.forEach(recorder);
      recorder.finish();
    }
    List<Metric> written = TestMetrics.read(log);
    assertThat(written).hasSizeLessThan(2000).extracting(Metric::seconds).isSorted();
    assertThat(totals(written)).isEqualTo(totals(all));
  }

  @Test
  void shouldLetVeryManyWorkersShareTheirSums() throws IOException {
    useUpTheFirstBytes();
    try (MetricsRecorder recorder = MetricsRecorder.open(log)) {
      for (int i = 0; i < 20_000; i++) {
        recorder.accept(push(1, i, 1));
      }
      assertThat(recorder.unwritten()).hasSize(PushSums.MAX_SUMS + 1);
      recorder.finish();
    }
    FolderContents run = new FolderContents("", "", null, TestMetrics.read(log), 0);
    assertThat(run.pushes().mapToLong(Metric.PushRecord::count).sum()).isEqualTo(20_000);
  }

  /** The run may have ended at its checkpoint, or have been killed at once or much later. */
  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 5000})
  void shouldCountEachPushOnceOverResumesFromACheckpoint(int laterPushes) throws IOException {
    useUpTheFirstBytes();
    List<Metric> own = new ArrayList<>();
    for (int i = 0; i <= 5000; i++) {
      own.add(push(i / 50.0, i % 9, i));
    }
    List<Metric.PushRecord> saved;
    try (MetricsRecorder recorder = MetricsRecorder.open(log)) {
      own.forEach(recorder);
      saved = recorder.unwritten();
      for (int i = 1; i <= laterPushes; i++) {
        recorder.accept(push(100 + i / 50.0, i % 9, i));
      }
      if (laterPushes < 0) {
        recorder.finish();
      }
    }
    assertThat(saved).isNotEmpty();
    for (int resume = 0; resume < 2; resume++) {
      try (MetricsRecorder recorder = MetricsRecorder.open(log)) {
        recorder.goOnFrom(100, 5000, MetricsDigest.upTo(log, 100), saved);
        recorder.accept(note(102, "a resume"));
      }
      assertThat(totals(MetricsDigest.of(log).lines())).isEqualTo(totals(own));
    }
  }

  @Test
  void shouldLeaveTheLogAsItWasIfAStartFails() throws IOException {
    try (MetricsRecorder recorder = MetricsRecorder.open(log)) {
      recorder.goOnFrom(1, 1, List.of(), List.of(push(1, 0, 1)));
    }
    assertThat(log).isEmptyFile();
  }
}
