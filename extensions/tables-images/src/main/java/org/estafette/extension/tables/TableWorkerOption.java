package org.estafette.extension.tables;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.setting.Settings;
import picocli.CommandLine.Option;

/** The option with which a node leaves out columns of its own table. */
@AutoService(OptionProvider.OfWorkers.class)
public final class TableWorkerOption implements OptionProvider.OfWorkers {
  @Option(
      names = "--ignore",
      paramLabel = "COLUMN",
      split = ",",
      description = "Columns of this node's table to leave out.")
  List<String> ignore = List.of();

  @Override
  public Settings settings() {
    return Settings.NONE.withOption("--ignore", TableFlags.IGNORE, TypedValues.list(ignore));
  }

  @Override
  public Map<String, String> keys() {
    return Map.of("--ignore", TableFlags.IGNORE);
  }
}
