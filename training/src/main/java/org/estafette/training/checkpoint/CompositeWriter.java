package org.estafette.training.checkpoint;

import java.io.IOException;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;

/** Writes a composite model into a checkpoint, in files that a {@link CompositeFormat} reads. */
@FunctionalInterface
public interface CompositeWriter {
  /** The checkpoint that is being written. */
  interface Output {
    /** Whether the parameters adapt another model. */
    boolean adapters();

    /**
     * Writes a safetensors file, with the names that the checkpoint gives the model's tensors.
     *
     * @throws CheckpointException if a value is not finite
     */
    void vector(String file, Layout layout, FlatVector values) throws IOException;

    void json(String file, Object value) throws IOException;
  }

  /** Writes all files of the model. */
  void writeTo(Output out) throws IOException;
}
