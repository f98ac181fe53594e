package org.estafette.bench.engine;

import static org.estafette.bench.finetune.Tables.cell;
import static org.estafette.bench.finetune.Tables.gigabytes;
import static org.estafette.bench.finetune.Tables.head;
import static org.estafette.bench.finetune.Tables.line;

import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Tables;

/** Prints the measurements and the goals in Markdown. */
final class EngineTables {
  private static final String TESTED =
      """
      These goals are tests, which dev/acceptance runs and this benchmark does not:
      - acceptance/test_engine_steps.py: packed equals separate; one wait a round
      - acceptance/test_engine.py: a run's loss equals PEFT's; faults lose nothing
      """;

  private EngineTables() {}

  /**
   * @param steps whose losses are compared
   */
  static void print(Results results, int steps) {
    head("", "final loss", "");
    for (String row : results.with(Results.OWN_LOSS)) {
      if (!results.with(Results.SECONDS).contains(row)) {
        line(row, cell("%.6f", results.get(row, Results.OWN_LOSS)), results.note(row));
      }
    }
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
    Tables.print(new EngineGoals(results, steps).all());
    String trl = results.fastest("trl");
    line(
        "chats-bare: time against " + trl + ", without validation and samples",
        cell("%.3f", results.ratio(Results.SECONDS, "chats-bare", trl)),
        "",
        "no goal");
    System.out.println();
    System.out.println(TESTED);
  }
}
