package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feature.stages.ServedStages;
import org.estafette.training.files.FileExtension;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.run.RunParts;

/** Lets stages fetch their layers in place of the run's files. */
@AutoService(FileExtension.class)
public final class StageDownloads implements FileExtension {
  @Override
  public Served serve(RunParts parts) {
    return new ServedStages(parts);
  }

  @Override
  public Optional<String> whyNoFiles(RunConfig node) {
    return EngineKind.of(node).dividesModel()
        ? Optional.of("a stage needs no data, and fetches its layers when it is given some")
        : Optional.empty();
  }
}
