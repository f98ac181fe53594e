package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.compute;

import java.util.List;
import org.estafette.format.data.TableProvider;

/** The defaults of a new run on a table, whose models are far smaller than those for text. */
final class TableRules {
  private static final int BATCH = 32;
  private static final int PASSES = 30;
  private static final long FEWEST_ROWS = 500L * BATCH;
  private static final long MOST_ROWS = 2_000_000;

  private static final String OF_TABLE = "the default for a table";
  private static final String FIXED_ROUNDS =
      "steps on a table are so fast that by-cost would synchronize only a few times in a run";

  static final List<Rule> ALL =
      Rule.when(
          TableRules::isTable,
          List.of(
              choose("data.kind", TableProvider.KIND, _ -> true, "a label is a column of a table"),
              choose(
                  "model.kind",
                  "multimodn",
                  run -> !run.hasDefault("data.table.modalities"),
                  "the table has groups of columns"),
              choose("model.kind", "modn", _ -> true, OF_TABLE),
              choose("model.batch", BATCH, _ -> true, OF_TABLE),
              choose("evaluation.batches", 64, _ -> true, OF_TABLE),
              choose("inner.optimizer", "adamw", _ -> true, OF_TABLE),
              choose(
                  "strategy",
                  "sync",
                  TableRules::hasSites,
                  "otherwise the site nearest to the server would do most of so short a run"),
              choose(TuningRules.COUNT, 10, TableRules::fixesRounds, FIXED_ROUNDS),
              choose(TuningRules.SCHEDULE, "fixed", TableRules::fixesRounds, FIXED_ROUNDS),
              compute(
                  "tokens",
                  run -> run.hasData() && run.data().rows() > 0 && run.isOpen("epochs"),
                  TableRules::length,
                  PASSES
                      + " passes over the table, more over a small one and fewer over a large"
                      + " one")));

  private TableRules() {}

  private static boolean isTable(Draft run) {
    return run.isNew()
        && (run.is("data.kind", TableProvider.KIND) || !run.hasDefault("data.table.label"));
  }

  static boolean choosesOptimizer(Draft run) {
    return isTable(run) && !run.isGiven("inner.optimizer");
  }

  static boolean hasSites(Draft run) {
    return isTable(run) && sites(run) > 0;
  }

  /** The number of other sites. */
  static int sites(Draft run) {
    return run.values().texts("data.table.sites").size();
  }

  private static boolean fixesRounds(Draft run) {
    return hasSites(run)
        && !run.is(TuningRules.COUNT, "auto")
        && !run.isGiven(TuningRules.SCHEDULE)
        && !run.isGiven("local-steps.share");
  }

  private static long length(Draft run) {
    long rows = run.data().rows();
    return Math.max(rows, Math.clamp(PASSES * rows, FEWEST_ROWS, MOST_ROWS));
  }
}
