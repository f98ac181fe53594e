package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that divides a run's model into stages. */
@AutoService(OptionProvider.OfRun.class)
public final class StagesOption implements OptionProvider.OfRun {
  @Option(
      names = "--stages",
      paramLabel = "N",
      description =
          "Pipeline parallelism: divide each worker's layers among N machines, processes or"
              + " threads. Default: auto, only if the model does not fit.")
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

  @Override
  public String heading() {
    return "Large and stored models";
  }

  @Override
  public List<String> examples(String command) {
    return switch (command) {
      case "train" ->
          List.of("  estafette train --invite --stages 2         two machines share the layers");
      case "simulate" ->
          List.of("  estafette simulate --stages 4 --workers 1   a chain of four machines");
      default -> List.of();
    };
  }
}
