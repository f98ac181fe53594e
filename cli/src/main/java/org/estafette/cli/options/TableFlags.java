package org.estafette.cli.options;

import java.util.List;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say what the columns of a table are. */
public final class TableFlags {
  public static final String IGNORE = "data.table.ignore";

  @Option(
      names = "--label",
      paramLabel = "COLUMN",
      description = "Read --data as a table (CSV, TSV or Parquet), and predict this column.")
  public @Nullable String label;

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

  public Settings settings() {
    return Settings.NONE
        .withOption("--label", "data.kind", label == null ? null : "table")
        .withOption("--label", "data.table.label", label)
        .withOption("--ignore", IGNORE, list(ignore))
        .withOption("--categorical", "data.table.categorical", list(categorical));
  }

  /** The values of an option that may be repeated; null if it is not given. */
  public static @Nullable List<String> list(List<String> texts) {
    return texts.isEmpty() ? null : texts.stream().map(String::strip).toList();
  }
}
