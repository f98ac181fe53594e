package org.estafette.memory;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.estafette.kernel.WeightFormat;
import org.estafette.notice.Texts;

/** The tensors of a model that is only read, each where it is stored and in its own format. */
public final class StoredWeights {
  private final Layout layout;
  private final Map<String, StoredMatrix> matrices = new LinkedHashMap<>();

  /**
   * Collects the tensors of a layout.
   *
   * @param tensors gives each as a matrix of {@link StoredMatrix#rowsOf} rows
   * @throws IllegalArgumentException if one has another shape
   */
  public StoredWeights(Layout layout, Function<TensorSpec, StoredMatrix> tensors) {
    this.layout = layout;
    for (TensorSpec tensor : layout.tensors()) {
      StoredMatrix matrix = tensors.apply(tensor);
      if (matrix.size() != tensor.size() || matrix.columns() != StoredMatrix.columnsOf(tensor)) {
        throw new IllegalArgumentException(
            Texts.format(
                "%s has %d × %d weights (expected the shape %s)",
                tensor.name(), matrix.rows(), matrix.columns(), tensor.shape()));
      }
      matrices.put(tensor.name(), matrix);
    }
  }

  /** The tensors of a flat vector, without a copy. */
  public static StoredWeights of(Layout layout, Float32Vector weights) {
    return new StoredWeights(
        layout,
        t ->
            new StoredMatrix(
                weights.view(t).segment(),
                StoredMatrix.rowsOf(t),
                StoredMatrix.columnsOf(t),
                WeightFormat.FLOAT32));
  }

  /** The names and shapes of the tensors; their offsets mean nothing here. */
  public Layout layout() {
    return layout;
  }

  /**
   * A tensor.
   *
   * @throws IllegalArgumentException if there is none of that name
   */
  public StoredMatrix get(String name) {
    return Objects.requireNonNull(matrices.get(layout.get(name).name()));
  }

  /** The size of all tensors as they are stored. */
  public long bytes() {
    return matrices.values().stream().mapToLong(m -> m.bytes().byteSize()).sum();
  }

  /** A new vector with all weights in float32. */
  public Float32Vector widen() {
    Float32Vector all = Float32Vector.allocate(layout.length());
    layout.tensors().forEach(t -> get(t.name()).widenInto(all.view(t)));
    return all;
  }
}
