package org.estafette.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.actor.session.StoredModel;
import org.estafette.format.hub.HubName;
import org.estafette.format.model.ModelFolder;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.model.BaseSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --base}, for the commands that read a base model. */
public final class BaseOption {
  @Option(
      names = "--base",
      paramLabel = "DIR",
      description = "Where the base model of an adapter or a run is now: a folder or org/name.")
  public @Nullable Path folder;

  /** The settings that lead a run to this folder; none if the option is not given. */
  public Settings settings(RunConfig config) throws IOException {
    String init = config.model().init();
    if (folder == null) {
      // Otherwise only the tokenizer would be reported as missing.
      if (BaseSettings.tokenizer(config).equals(init)
          && !Files.exists(Path.of(init))
          && HubName.of(Path.of(init)) == null) {
        throw new ConfigException(
            init
                + " does not exist (expected the run's base model); say where it is now with --base"
                + " DIR");
      }
      return Settings.NONE;
    }
    if (init.isEmpty()) {
      throw new ConfigException(
          "--base for a run that starts from no model (expected an adapter as --model, or a run"
              + " that began with --model)");
    }
    if (HubName.of(folder) == null && !ModelFolder.is(folder)) {
      throw new ConfigException(
          "--base " + folder + " (expected a model's folder, with config.json)");
    }
    return BaseSettings.moved(config, StoredModel.pinned(BaseSettings.asBegun(config, folder)));
  }
}
