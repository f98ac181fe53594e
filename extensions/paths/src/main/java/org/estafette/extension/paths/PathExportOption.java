package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.cli.model.ModelPart;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that chooses the path for {@code checkpoint export}. */
@AutoService(ModelPart.OfExport.class)
public final class PathExportOption implements ModelPart.OfExport {
  @Option(
      names = "--path",
      paramLabel = "P",
      description = "For a run with --paths: the path to write, from 0.")
  @Nullable Integer chosen;

  @Override
  public Optional<ModelPart> find(Path model, @Nullable Path base) throws IOException {
    return StoredPaths.find(model, base, chosen, StoredPaths.Unchosen.REFUSE);
  }
}
