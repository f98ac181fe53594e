package org.estafette.extension.tables;

import com.google.auto.service.AutoService;
import java.nio.file.Path;
import java.util.List;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.setting.Settings;
import picocli.CommandLine.Option;

/** The option that names the other sites of a run on tables. */
@AutoService(OptionProvider.OfTrain.class)
public final class SiteOption implements OptionProvider.OfTrain {
  @Option(
      names = "--site",
      paramLabel = "FILE",
      description =
          "Another site's columns, as `data columns` prints them; may be repeated. The run waits"
              + " for a node of each site.")
  List<Path> sites = List.of();

  @Override
  public Settings settings() {
    return Settings.NONE.withOption(
        "--site",
        "data.table.sites",
        TypedValues.list(sites.stream().map(TypedValues::absolute).toList()));
  }

  @Override
  public String heading() {
    return "Tables";
  }
}
