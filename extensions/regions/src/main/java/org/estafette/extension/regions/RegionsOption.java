package org.estafette.extension.regions;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that names a run's regions. */
@AutoService(OptionProvider.OfRun.class)
public final class RegionsOption implements OptionProvider.OfRun {
  @Option(
      names = "--regions",
      paramLabel = "A,B",
      description =
          "Give each of these regions a server of its own, so that only this server uses the slow"
              + " link to the main one.")
  @Nullable String regions;

  @Override
  public Settings settings() {
    return Settings.NONE.withOption(
        "--regions",
        "regions.names",
        regions == null ? null : TypedValues.list(List.of(regions.split(",", -1))));
  }

  @Override
  public Map<String, String> keys() {
    return Map.of("--regions", "regions.names");
  }

  @Override
  public String heading() {
    return "More machines";
  }
}
