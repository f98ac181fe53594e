package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.cli.options.OptionProvider;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that makes a run train a mixture of paths. */
@AutoService(OptionProvider.OfRun.class)
public final class PathsOption implements OptionProvider.OfRun {
  @Option(
      names = "--paths",
      paramLabel = "AxB",
      description =
          "Train a mixture of paths: levels of layers with A, B, ... alternative modules, such as"
              + " 2x2. Each worker holds one path.")
  @Nullable String paths;

  @Override
  public Settings settings() {
    return Settings.NONE.withOption("--paths", "paths.modules", paths);
  }

  @Override
  public Map<String, String> keys() {
    return Map.of("--paths", "paths.modules");
  }

  @Override
  public String heading() {
    return "Large and stored models";
  }
}
