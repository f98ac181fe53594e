package org.estafette.bench.engine;

import static org.estafette.bench.finetune.Tables.cell;
import static org.estafette.bench.finetune.Tables.gigabytes;
import static org.estafette.bench.finetune.Tables.head;
import static org.estafette.bench.finetune.Tables.line;

import java.util.stream.IntStream;
import org.estafette.bench.finetune.Results;

/** Prints the measurements in Markdown. */
final class EngineTables {
  private EngineTables() {}

  /**
   * @param steps whose losses are compared
   */
  static void print(Results results, int steps) {
    head("", "largest difference in " + steps + " steps");
    line("the engines' losses", cell("%.1e", largestDifference(results, steps)));
    head("", "time", "peak memory", "loss", "");
    for (String row : results.with(Results.SECONDS)) {
      line(
          row,
          cell("%.0f s", results.get(row, Results.SECONDS)),
          gigabytes(results.get(row, Results.PEAK)),
          cell("%.4f", results.get(row, Results.LOSS)),
          results.note(row));
    }
    head("", "adapters", "rounds", "first step to last", "steps", "validation", "hidden", "load");
    for (String row : results.with(StandInRows.TRAINING)) {
      line(
          row,
          cell("%.0f MB", results.get(row, "adapter_bytes") / 1e6),
          cell("%.0f", results.get(row, "rounds")),
          cell("%.1f s", results.get(row, StandInRows.TRAINING)),
          cell("%.1f s", results.get(row, StandInRows.STEPPING)),
          cell("%.1f s", results.get(row, StandInRows.VALIDATING)),
          cell("%.1f s", results.get(row, StandInRows.HIDDEN)),
          cell("%.1f", results.get(row, StandInRows.LOAD)));
    }
    System.out.println();
  }

  /** NaN unless both engines have taken so many steps. */
  static double largestDifference(Results results, int steps) {
    double[] java = results.series("one-java", LossRows.LOSSES);
    double[] torch = results.series("one-torch", LossRows.LOSSES);
    return Math.min(java.length, torch.length) < steps
        ? Double.NaN
        : IntStream.range(0, steps)
            .mapToDouble(i -> Math.abs(torch[i] - java[i]))
            .max()
            .orElseThrow();
  }
}
