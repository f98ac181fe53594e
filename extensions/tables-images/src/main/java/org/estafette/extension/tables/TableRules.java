package org.estafette.extension.tables;

import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.compute;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.format.data.table.TableColumns;
import org.estafette.format.data.table.TableProvider;
import org.estafette.training.config.rule.Draft;
import org.estafette.training.config.rule.Known;
import org.estafette.training.config.rule.Rule;
import org.estafette.training.config.rule.RuleProvider;

/** The defaults of a new run on a table, whose models are far smaller than those for text. */
@AutoService(RuleProvider.class)
public final class TableRules implements RuleProvider {
  private static final int BATCH = 32;
  private static final int PASSES = 30;
  private static final long FEWEST_ROWS = 500L * BATCH;
  private static final long MOST_ROWS = 2_000_000;

  private static final String OF_TABLE = "the default for a table";
  private static final String FIXED_ROUNDS =
      "steps on a table are so fast that by-cost would synchronize only a few times in a run";

  private static final String COUNT = "local-steps.count";
  private static final String SCHEDULE = "local-steps.schedule";

  private static final List<Rule> FIRST =
      List.of(
          compute(
              "workers.count",
              run -> run.hasMachine() && hasSites(run),
              run -> run.machine().layout() == Known.Layout.OTHER_NODES ? sites(run) : 1,
              "a site counts in the mean once for each of its workers"),
          compute(
              "workers.await-nodes",
              run -> run.hasMachine() && hasSites(run),
              run -> sites(run) + localNodes(run),
              "the run waits for a node of each site"),
          choose(
              "inner.rate",
              0.005,
              run -> isTable(run) && !run.isGiven("inner.optimizer"),
              "AdamW's rate for the small models of tables"));

  private static final List<Rule> ALL =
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
              choose(COUNT, 10, TableRules::fixesRounds, FIXED_ROUNDS),
              choose(SCHEDULE, "fixed", TableRules::fixesRounds, FIXED_ROUNDS),
              compute(
                  "tokens",
                  run ->
                      run.hasData()
                          && !run.text(TableSettings.SCHEMA).isEmpty()
                          && run.isOpen("epochs"),
                  TableRules::length,
                  PASSES
                      + " passes over the table, more over a small one and fewer over a large"
                      + " one")));

  @Override
  public List<Rule> first() {
    return FIRST;
  }

  @Override
  public List<Rule> rules() {
    return ALL;
  }

  private static int localNodes(Draft run) {
    return switch (run.machine().layout()) {
      case THREADS -> 1;
      case PROCESSES -> run.workers();
      case OTHER_NODES -> 0;
    };
  }

  private static boolean isTable(Draft run) {
    return run.isNew()
        && (run.is("data.kind", TableProvider.KIND) || !run.hasDefault("data.table.label"));
  }

  private static boolean hasSites(Draft run) {
    return isTable(run) && sites(run) > 0;
  }

  private static int sites(Draft run) {
    return run.values().texts("data.table.sites").size();
  }

  private static boolean fixesRounds(Draft run) {
    return hasSites(run)
        && !run.is(COUNT, "auto")
        && !run.isGiven(SCHEDULE)
        && !run.isGiven("local-steps.share");
  }

  private static long length(Draft run) {
    long rows = TableColumns.parse(run.text(TableSettings.SCHEMA)).rows();
    return Math.max(rows, Math.clamp(PASSES * rows, FEWEST_ROWS, MOST_ROWS));
  }
}
