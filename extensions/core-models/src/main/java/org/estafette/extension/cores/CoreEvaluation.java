package org.estafette.extension.cores;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.algorithm.model.Core;
import org.estafette.cli.model.Evaluation;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.core.CoreEngine;
import org.estafette.training.feature.core.CoreSection;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import picocli.CommandLine.Option;

/** The option with which {@code evaluate} measures the core model. */
@AutoService(Evaluation.Provider.class)
public final class CoreEvaluation implements Evaluation.Provider {
  @Option(names = "--core", description = "Measure the run's core model.")
  boolean core;

  @Override
  public void check(Path model, Optional<RunConfig> run) {
    if (core && run.filter(config -> CoreSection.of(config).enabled()).isEmpty()) {
      throw StoredCore.none(model);
    }
  }

  @Override
  public void checkDiagnostic(StoredCheckpoint checkpoint) {
    if (core) {
      throw new ConfigException("--diagnostic with --core (expected only one of the two)");
    }
  }

  @Override
  public boolean measure(StoredCheckpoint checkpoint, Evaluation evaluation) throws IOException {
    if (!core) {
      return false;
    }
    RunParts parts = evaluation.parts();
    Evaluation.Asked asked = evaluation.asked();
    if (asked.gradients()
        || (asked.baseFormat().isPresent() && parts.config().model().lora().isEmpty())) {
      throw new ConfigException(
          "--core with "
              + (asked.gradients() ? "--gradients" : "--base-format")
              + ", which is for the full model (expected only one of the two)");
    }
    CoreEngine engine = (CoreEngine) parts.engine();
    Core slices = engine.slices();
    evaluation.measure(
        engine::newCoreScorer,
        slices.cutFrom(StateCheckpoints.parameters(checkpoint, parts.model())),
        StateCheckpoints.average(checkpoint, parts.model()).map(slices::cutFrom).orElse(null));
    return true;
  }
}
