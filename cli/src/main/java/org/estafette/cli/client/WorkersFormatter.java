package org.estafette.cli.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.MachineColumns;
import org.estafette.training.record.NumberFormats;
import org.jspecify.annotations.Nullable;

/** Formats the workers' statistics as text: their work, their machines, and then problems. */
public final class WorkersFormatter {
  private static final List<String> HEAD =
      List.of(
          "worker",
          "node",
          "state",
          "steps/s",
          "rounds",
          "tokens",
          "accepted",
          "merged",
          "refused",
          "stale",
          "share",
          "loss",
          "restarts");

  private WorkersFormatter() {}

  public static List<String> of(List<WorkerStatus> workers) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(new ArrayList<>(HEAD));
    workers.forEach(w -> rows.add(new ArrayList<>(row(w))));
    if (workers.stream().anyMatch(w -> w.work().answers() != null)) {
      rows.getFirst().set(HEAD.indexOf("tokens"), "answers");
      rows.forEach(row -> row.remove(HEAD.indexOf("loss")));
    }
    List<String> lines = new ArrayList<>(TextTable.aligned(rows, 3));
    lines.addAll(machines(workers));
    for (WorkerStatus w : workers) {
      if (w.standing().outlier() != null) {
        lines.add("  " + w.worker() + " is an outlier: " + w.standing().outlier());
      }
      if (!w.outcomes().refused().isEmpty()) {
        lines.add("  " + w.worker() + " refused: " + NumberFormats.counts(w.outcomes().refused()));
      }
      w.restarts().forEach(r -> lines.add("  " + w.worker() + " " + restart(r)));
    }
    return lines;
  }

  /**
   * A second table, after an empty line; nothing if no worker has a machine, as in a simulation.
   */
  private static List<String> machines(List<WorkerStatus> workers) {
    List<List<String>> rows = new ArrayList<>(List.of(MachineColumns.HEADS));
    for (WorkerStatus w : workers) {
      if (w.machine() != null) {
        rows.add(MachineColumns.row(w.worker(), w.machine(), w.link()));
      }
    }
    if (rows.size() == 1) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(List.of(""));
    lines.addAll(TextTable.aligned(rows, MachineColumns.TEXTS));
    return lines;
  }

  private static String state(WorkerStatus w) {
    if (!w.live()) {
      return "gone";
    }
    return w.standing().quarantined()
        ? "quarantined"
        : w.standing().outlier() != null ? "outlier" : "up";
  }

  private static List<String> row(WorkerStatus w) {
    return List.of(
        w.worker(),
        w.node(),
        state(w),
        decimal("%.1f", w.work().stepsPerSecond()),
        String.valueOf(w.work().rounds()),
        NumberFormats.count(Objects.requireNonNullElse(w.work().answers(), w.work().tokens())),
        String.valueOf(w.outcomes().accepted()),
        String.valueOf(w.outcomes().merged()),
        String.valueOf(w.outcomes().refused().values().stream().mapToLong(Long::longValue).sum()),
        decimal("%.1f", w.outcomes().staleness().mean()),
        NumberFormats.percent(w.outcomes().contribution()),
        NumberFormats.loss(w.loss()),
        String.valueOf(w.restarts().size()));
  }

  private static String restart(WorkerStatus.Restart r) {
    return Texts.format(
        "ended at %s (incarnation %d): %s; %d steps lost, %s",
        NumberFormats.duration(r.seconds()),
        r.incarnation(),
        r.cause(),
        r.stepsLost(),
        r.secondsLost() == null
            ? "not back yet"
            : "back after " + NumberFormats.duration(r.secondsLost()));
  }

  private static String decimal(String format, @Nullable Double value) {
    return value == null || value.isNaN() ? "–" : String.format(Locale.ROOT, format, value);
  }
}
