package org.estafette.lab.cli;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.lab.chaos.BadWorkerCase;
import org.estafette.lab.chaos.BadWorkerRun;
import org.estafette.lab.chaos.BadWorkerRun.Ending;
import org.estafette.notice.Texts;

/** Adds up how the runs with a bad worker have ended, by workers, onset and factor. */
final class BadWorkerTable {
  private static final int SHOWN = 20;

  private record Cell(int workers, BadWorkerCase.Onset onset, double factor, Ending ending) {}

  private final Map<Cell, Integer> runs = new LinkedHashMap<>();
  private final List<Long> bad = new ArrayList<>();

  /** Adds a run, and prints it if it violates the invariant. */
  void add(BadWorkerRun.Result result, PrintStream out) {
    BadWorkerCase run = result.run();
    runs.merge(
        new Cell(run.workers(), run.onset(), run.factor(), result.ending()), 1, Integer::sum);
    if (result.good()) {
      return;
    }
    bad.add(run.seed());
    if (bad.size() <= SHOWN) {
      out.println("  seed " + run.seed() + ": " + violation(result));
      out.println("    " + run);
      out.println("    again: estafette soak --kind workers --runs 1 --seed " + run.seed());
    }
  }

  private static String violation(BadWorkerRun.Result result) {
    if (!result.falseAlarms().isEmpty()) {
      return "honest workers are doubted: " + result.falseAlarms();
    }
    return (Double.isNaN(result.lossRatio())
            ? "did not finish"
            : Texts.format("%.3g times the loss", result.lossRatio()))
        + ", and the bad worker is not doubted in time";
  }

  int bad() {
    return bad.size();
  }

  void print(PrintStream out) {
    out.println("  runs that ended unharmed / doubted / spoiled, by the factor on its rate:");
    out.print("  workers  bad from");
    BadWorkerCase.FACTORS.forEach(factor -> out.printf(Locale.ROOT, " %11s", label(factor)));
    out.println();
    for (int workers : BadWorkerCase.WORKERS) {
      for (BadWorkerCase.Onset onset : BadWorkerCase.Onset.values()) {
        out.printf(Locale.ROOT, "  %7d  %-8s", workers, name(onset));
        for (double factor : BadWorkerCase.FACTORS) {
          List<String> counts = new ArrayList<>();
          for (Ending ending : Ending.values()) {
            counts.add(runs.getOrDefault(new Cell(workers, onset, factor, ending), 0).toString());
          }
          out.printf(Locale.ROOT, " %11s", String.join("/", counts));
        }
        out.println();
      }
    }
    out.println("  violations " + (bad.isEmpty() ? "none" : "in the runs of seeds " + bad));
  }

  private static String label(double factor) {
    return factor <= 1000 ? Long.toString((long) factor) : "1e" + Math.round(Math.log10(factor));
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  Map<String, Object> json() {
    List<Map<String, Object>> cells = new ArrayList<>();
    runs.forEach((cell, count) -> {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("workers", cell.workers());
      row.put("bad_from", name(cell.onset()));
      row.put("factor", cell.factor());
      row.put("ending", name(cell.ending()));
      row.put("runs", count);
      cells.add(row);
    });
    Map<String, Object> v = new LinkedHashMap<>();
    v.put("endings", cells);
    v.put("bad_seeds", bad);
    return v;
  }
}
