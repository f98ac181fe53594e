package org.estafette.format.model;

import java.io.IOException;
import org.apache.commons.io.function.IOConsumer;
import org.apache.commons.io.function.IOSupplier;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.TensorSpec;

/**
 * A tensor of a frozen model, before any of its values is read.
 *
 * @param stored the format of what {@code source} gives
 * @param origin says where it is mapped from, or that it is computed
 */
record BaseTensor(
    TensorSpec spec, WeightFormat stored, Origin origin, IOSupplier<StoredMatrix> source) {
  enum Origin {
    FILE,

    /** Computed in memory, such as a matrix with an adapter merged into it. */
    MEMORY,

    /** An adapter replaces the tensor, so that its values are never read. */
    UNUSED
  }

  /** A tensor of a file, which need not stay open. */
  static BaseTensor of(TensorSpec spec, SafetensorsFile file, StoredTensor tensor)
      throws IOException {
    StoredMatrix matrix = file.map(tensor, spec);
    Origin origin = matrix.bytes().isMapped() ? Origin.FILE : Origin.MEMORY;
    return new BaseTensor(spec, matrix.format(), origin, () -> matrix);
  }

  /** A tensor that is computed in float32 when it is needed. */
  static BaseTensor computed(TensorSpec spec, IOConsumer<Float32Vector> reader) {
    IOSupplier<StoredMatrix> source =
        () -> {
          Float32Vector values = Float32Vector.allocate(spec.size());
          reader.accept(values);
          return new StoredMatrix(
              values.segment(),
              StoredMatrix.rowsOf(spec),
              StoredMatrix.columnsOf(spec),
              WeightFormat.FLOAT32);
        };
    return new BaseTensor(spec, WeightFormat.FLOAT32, Origin.MEMORY, source);
  }

  /** Marks this tensor as one that an adapter replaces. */
  BaseTensor unused() {
    return new BaseTensor(spec, stored, Origin.UNUSED, source);
  }

  String name() {
    return spec.name();
  }
}
