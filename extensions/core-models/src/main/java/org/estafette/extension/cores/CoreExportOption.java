package org.estafette.extension.cores;

import com.google.auto.service.AutoService;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.cli.model.ModelPart;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option with which {@code checkpoint export} takes only the core model. */
@AutoService(ModelPart.OfExport.class)
public final class CoreExportOption implements ModelPart.OfExport {
  @Option(names = "--core", description = "Write only the run's core model.")
  boolean core;

  @Override
  public Optional<ModelPart> find(Path model, @Nullable Path base) {
    return StoredCore.find(model, base, core);
  }
}
