package org.estafette.actor.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.feed.TableSettings;
import org.estafette.format.data.TableProvider;

/** The defaults of a new run on a table, whose models are far smaller than those for text. */
final class TableDefaults {
  private static final int BATCH = 32;
  private static final int PASSES = 30;
  private static final long FEWEST_ROWS = 500L * BATCH;
  private static final long MOST_ROWS = 2_000_000;

  private TableDefaults() {}

  /**
   * None for other data.
   *
   * @param run the configuration without them
   */
  static Map<String, String> of(RunConfig run) {
    Map<String, String> defaults = new LinkedHashMap<>();
    if (!TableSettings.apply(run) && ConfigReader.isDefault(run, "data.table.label")) {
      return defaults;
    }
    defaults.put("data.kind", TableProvider.KIND);
    boolean grouped = !ConfigReader.isDefault(run, "data.table.modalities");
    defaults.put("model.kind", grouped ? "multimodn" : "modn");
    defaults.put("model.batch", String.valueOf(BATCH));
    defaults.put("evaluation.batches", "64");
    if (ConfigReader.isUnset(run, "inner.optimizer")) {
      defaults.put("inner.optimizer", "adamw");
      defaults.put("inner.rate", "0.005");
    }
    if (!sites(run).isEmpty()) {
      // Otherwise the site that is nearest to the server would do most of so short a run.
      defaults.put("strategy", "sync");
      if (ConfigReader.isUnset(run, "local-steps")) {
        // Steps this cheap would make rounds by cost so long that a run had only a few.
        defaults.putAll(Map.of("local-steps.count", "10", "local-steps.schedule", "fixed"));
      }
    }
    return defaults;
  }

  /** The files that describe other sites. */
  static List<String> sites(RunConfig run) {
    return run.source().getStringList("estafette.data.table.sites");
  }

  /** The length of a run on that many rows, at all sites together. */
  static long tokens(long rows) {
    return Math.max(rows, Math.clamp(PASSES * rows, FEWEST_ROWS, MOST_ROWS));
  }
}
