package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.training.checkpoint.Checkpoint.NamedVector;
import org.jspecify.annotations.Nullable;

/**
 * What completes the parameters that a user's script trains, so that its framework can open a
 * checkpoint.
 *
 * @param frozen a file with the tensors that are not trained; null if there are none
 * @param adapterNames if the parameters are a PEFT adapter, their names in its file; otherwise
 *     empty
 */
public record ScriptWeights(@Nullable Path frozen, Map<String, String> adapterNames) {
  /** Writes the trained and the frozen tensors into one file. */
  void write(NamedVector model, FolderWriter out) throws IOException {
    String name = adapterNames.isEmpty() ? WeightFiles.MODEL : WeightFiles.ADAPTERS;
    SafetensorsWriter writer =
        new SafetensorsWriter()
            .metadata("format", "pt")
            .add(model.layout(), model.vector(), own -> adapterNames.getOrDefault(own, own));
    if (frozen == null) {
      out.tensors(name, writer);
      return;
    }
    try (SafetensorsFile file = SafetensorsFile.open(frozen)) {
      file.tensors().forEach(tensor -> writer.copy(file, tensor));
      out.tensors(name, writer);
    }
  }
}
