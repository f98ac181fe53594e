package org.estafette.extension.cores;

import com.google.auto.service.AutoService;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.cli.model.ModelPart;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option with which {@code generate} takes only the core model. */
@AutoService(ModelPart.OfGenerate.class)
public final class CoreGenerateOption implements ModelPart.OfGenerate {
  @Option(names = "--core", description = "Use only the run's core model.")
  boolean core;

  @Override
  public Optional<ModelPart> find(Path model, @Nullable Path base) {
    return StoredCore.find(model, base, core);
  }
}
