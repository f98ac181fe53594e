package org.estafette.training.checkpoint;

import java.io.IOException;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;

/** Puts the files of a composite model into the folder of its checkpoint. */
record CompositeOutput(Checkpoint checkpoint, FolderWriter out) implements CompositeWriter.Output {
  @Override
  public boolean adapters() {
    return checkpoint.modelFile().equals(WeightFiles.ADAPTERS);
  }

  @Override
  public void vector(String file, Layout layout, FlatVector values) throws IOException {
    CheckpointStore.requireFinite(checkpoint, new Checkpoint.NamedVector(file, layout, values));
    out.tensors(file, new SafetensorsWriter().add(layout, values, checkpoint.modelNames()));
  }

  @Override
  public void json(String file, Object value) throws IOException {
    out.json(file, value);
  }
}
