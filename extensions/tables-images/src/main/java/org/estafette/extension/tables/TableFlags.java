package org.estafette.extension.tables;

import java.util.List;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say what the columns of a table are. */
final class TableFlags {
  static final String IGNORE = "data.table.ignore";

  @Option(
      names = "--label",
      paramLabel = "COLUMN",
      description = "Read --data as a table (CSV, TSV or Parquet), and predict this column.")
  @Nullable String label;

  @Option(
      names = "--ignore",
      paramLabel = "COLUMN",
      split = ",",
      description = "Columns of the table to leave out.")
  List<String> ignore = List.of();

  @Option(
      names = "--categorical",
      paramLabel = "COLUMN",
      split = ",",
      description = "Columns of categories that look like numbers or identifiers.")
  List<String> categorical = List.of();

  Settings settings() {
    return Settings.NONE
        .withOption("--label", "data.kind", label == null ? null : "table")
        .withOption("--label", "data.table.label", label)
        .withOption("--ignore", IGNORE, TypedValues.list(ignore))
        .withOption("--categorical", "data.table.categorical", TypedValues.list(categorical));
  }
}
