package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.format.safetensors.Dtype;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/** Writes models with a small file size limit, so that they are sharded. */
public final class SavedFolders {
  private SavedFolders() {}

  /** Writes a folder whose files have at most {@code maxBytes} bytes of weights. */
  public static void write(
      Path folder,
      Layout layout,
      Float32Vector parameters,
      UnaryOperator<String> names,
      Map<String, Object> config,
      String dtype,
      long maxBytes)
      throws IOException {
    new ModelExport(layout, parameters::view, Map.of(), names, config, Map.of())
        .write(folder, new WeightWriter(Dtype.valueOf(dtype), maxBytes));
  }
}
