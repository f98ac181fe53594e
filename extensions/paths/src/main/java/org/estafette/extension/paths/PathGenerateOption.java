package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.cli.model.ModelPart;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that chooses the path for {@code generate}. */
@AutoService(ModelPart.OfGenerate.class)
public final class PathGenerateOption implements ModelPart.OfGenerate {
  @Option(
      names = "--path",
      paramLabel = "P",
      description = "For a run with --paths: the path that writes. Default: that of the prompt.")
  @Nullable Integer chosen;

  @Override
  public Optional<ModelPart> find(Path model, @Nullable Path base) throws IOException {
    return StoredPaths.find(model, base, chosen, StoredPaths.Unchosen.ROUTE);
  }
}
