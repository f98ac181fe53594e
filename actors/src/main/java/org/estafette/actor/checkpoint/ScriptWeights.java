package org.estafette.actor.checkpoint;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.actor.checkpoint.Checkpoint.NamedVector;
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
  /** Writes {@code model.safetensors} with the script's own names, and an adapter's file. */
  void write(NamedVector model, FolderWriter out) throws IOException {
    SafetensorsWriter complete = writer(model, adapterNames);
    String name = Checkpoint.MODEL;
    if (!adapterNames.isEmpty()) {
      out.tensors(name, writer(model, Map.of()));
      name = Checkpoint.ADAPTERS;
    }
    if (frozen == null) {
      out.tensors(name, complete);
      return;
    }
    try (SafetensorsFile file = SafetensorsFile.open(frozen)) {
      file.tensors().forEach(tensor -> complete.copy(file, tensor));
      out.tensors(name, complete);
    }
  }

  private static SafetensorsWriter writer(NamedVector model, Map<String, String> names) {
    return new SafetensorsWriter()
        .metadata("format", "pt")
        .add(model.layout(), model.vector(), name -> names.getOrDefault(name, name));
  }
}
