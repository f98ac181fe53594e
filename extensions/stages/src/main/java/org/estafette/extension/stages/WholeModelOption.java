package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option with which a node declines to be a stage. */
@AutoService(OptionProvider.OfWorkers.class)
public final class WholeModelOption implements OptionProvider.OfWorkers {
  @Option(
      names = "--stages",
      paramLabel = "N",
      description =
          "1: hold the whole model, even if the run has stages. Default: as the run has it.")
  @Nullable String stages;

  @Override
  public Settings settings() {
    return Settings.NONE.withOption(
        "--stages", "stages.count", stages == null ? null : TypedValues.countOrWord(stages));
  }

  @Override
  public Map<String, String> keys() {
    return Map.of("--stages", "stages.count");
  }
}
