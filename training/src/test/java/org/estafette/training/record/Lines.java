package org.estafette.training.record;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.estafette.training.text.Json;

/** Lines for logs of metrics, and what they add up to. */
final class Lines {
  private Lines() {}

  /** Every seventh is refused, and every fifth of the others merged. */
  static Metric.PushRecord push(double seconds, int worker, long n) {
    return n % 7 == 0
        ? new Metric.PushRecord(
            seconds,
            "worker-" + worker,
            n,
            0,
            0,
            0,
            Double.NaN,
            0,
            0,
            Metric.PushStatus.REFUSED,
            "stale: by " + n)
        : new Metric.PushRecord(
            seconds,
            "worker-" + worker,
            n,
            0.25,
            1 + (int) (n % 3),
            512 + n % 11,
            2.5,
            n % 4,
            0.5,
            n % 5 == 0 ? Metric.PushStatus.MERGED : Metric.PushStatus.ACCEPTED,
            null);
  }

  /** Its version is its tokens. */
  static Metric.ProgressPoint point(double seconds, long tokens, Double validation) {
    return TestMetrics.progress(
        seconds, tokens, tokens, 3, validation, null, 1, tokens, 1, Pushes.NONE, Staleness.NONE);
  }

  static Metric.RunEvent note(double seconds, String text) {
    return new Metric.RunEvent(seconds, Metric.RunKind.NOTE, text);
  }

  /** Appends every line, as earlier releases did. */
  static void append(Path log, List<? extends Metric> lines) throws IOException {
    try (Writer out =
        Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (Metric line : lines) {
        out.write(Json.LINES.writerFor(Metric.class).writeValueAsString(line) + "\n");
      }
    }
  }

  /** The rows of the report's table of workers, and the bins of its staleness. */
  static List<?> totals(List<Metric> lines) {
    FolderContents run = new FolderContents("run", "", null, lines, 0);
    Map<String, Long> refusals = new TreeMap<>();
    run.pushes()
        .filter(push -> push.outcome() == Metric.PushStatus.REFUSED)
        .forEach(push -> refusals.merge(push.refusal(), push.count(), Long::sum));
    return List.of(
        ReportWorkers.rows(ReportWorkers.of(run)),
        ReportData.of(List.of(run), PreviousRun.NONE).staleness(),
        run.pushes().mapToLong(Metric.PushRecord::tokens).sum(),
        refusals);
  }
}
