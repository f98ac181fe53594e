package org.estafette.extension.tables;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which a run reads its data as a table. */
@AutoService(OptionProvider.OfRun.class)
public final class TableRunOptions implements OptionProvider.OfRun {
  @Mixin TableFlags table = new TableFlags();

  @Option(
      names = "--modality",
      paramLabel = "NAME=COLUMNS",
      description = "A group of a table's columns, such as blood=crp,glucose; may be repeated.")
  List<String> modalities = List.of();

  @Override
  public Settings settings() {
    return table
        .settings()
        .withOption("--modality", "data.table.modalities", TypedValues.list(modalities));
  }

  @Override
  public Map<String, String> keys() {
    return Map.of(
        "--label",
        "data.table.label",
        "--ignore",
        TableFlags.IGNORE,
        "--categorical",
        "data.table.categorical",
        "--modality",
        "data.table.modalities");
  }

  @Override
  public String heading() {
    return "Tables";
  }

  @Override
  public void checkWithProgram() {
    if (table.label != null) {
      throw new ConfigException(
          "--label with a program of your own (expected the program to read its table itself)");
    }
  }
}
