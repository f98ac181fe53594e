package org.estafette.extension.cores;

import com.google.auto.service.AutoService;
import org.estafette.cli.options.OptionProvider;
import org.estafette.training.config.setting.Settings;
import picocli.CommandLine.Option;

/** The option with which a node trains only the core model. */
@AutoService(OptionProvider.OfWorkers.class)
public final class CoreWorkerOption implements OptionProvider.OfWorkers {
  @Option(
      names = "--core",
      description = "Train only the run's core model, which takes less time and memory.")
  boolean core;

  @Override
  public Settings settings() {
    return Settings.NONE.withOption("--core", "core.training", core ? "core" : null);
  }
}
