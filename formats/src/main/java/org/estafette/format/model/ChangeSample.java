package org.estafette.format.model;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.commons.io.function.IOBiConsumer;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.TensorSpec;

/**
 * Some weights before and after a fine-tune, which tell how much of it a type would round away.
 *
 * <p>A base in 16 bits lies on the steps of its type, so a change of less than half a step rounds
 * back to the base's weight. What a matrix keeps is the projection of the rounded change on the
 * true one, Σ (r(w) − r(b))(w − b) / Σ (w − b)², which noise alone leaves at 1.
 */
public final class ChangeSample {
  private static final int MATRICES = 32;
  private static final int WEIGHTS_EACH = 1 << 16;

  /** A larger matrix is read only if there is no other, so that an export needs little memory. */
  private static final long LARGE = 1L << 27;

  /** Whole rows of a matrix. */
  private record Rows(TensorSpec matrix, Float32Vector before, Float32Vector after) {}

  private final List<Rows> samples = new ArrayList<>();

  private ChangeSample(
      ModelFolder model,
      Predicate<TensorSpec> trained,
      IOBiConsumer<TensorSpec, Float32Vector> before)
      throws IOException {
    List<TensorSpec> matrices = new ArrayList<>(model.form().layout().tensors());
    matrices.removeIf(t -> t.shape().size() < 2 || !trained.test(t));
    // Every n-th matrix could always be of the same kind.
    Collections.shuffle(matrices, new Random(0));
    long limit = Math.max(LARGE, matrices.stream().mapToLong(TensorSpec::size).min().orElse(0));
    List<TensorSpec> chosen =
        matrices.stream().filter(t -> t.size() <= limit).limit(MATRICES).toList();
    Float32Vector whole =
        Float32Vector.allocate(chosen.stream().mapToLong(TensorSpec::size).max().orElse(0));
    for (TensorSpec matrix : chosen) {
      before.accept(matrix, whole);
      Float32Vector first = someRows(matrix, whole);
      model.readTensor(matrix, whole);
      samples.add(new Rows(matrix, first, someRows(matrix, whole)));
    }
  }

  /** The change that a folder's adapter makes to its base. */
  public static ChangeSample ofAdapter(ModelFolder model) throws IOException {
    StoredAdapter adapter = Objects.requireNonNull(model.adapters());
    Set<String> trained = adapter.trained();
    Predicate<TensorSpec> inBase = isIn(adapter.base());
    return new ChangeSample(model, inBase.and(t -> trained.contains(t.name())), adapter::readBelow);
  }

  /** The change from the model that a fine-tune of all weights began with. */
  public static ChangeSample between(ModelFolder start, ModelFolder model) throws IOException {
    return new ChangeSample(model, isIn(start), start::readTensor);
  }

  private static Predicate<TensorSpec> isIn(ModelFolder model) {
    Map<String, List<Integer>> shapes = new HashMap<>();
    model.form().layout().tensors().forEach(t -> shapes.put(t.name(), t.shape()));
    return t -> t.shape().equals(shapes.get(t.name()));
  }

  private static Float32Vector someRows(TensorSpec matrix, Float32Vector whole) {
    long bytes = (long) Float.BYTES * StoredMatrix.columnsOf(matrix);
    int rows = StoredMatrix.rowsOf(matrix);
    int count = Math.clamp(WEIGHTS_EACH / StoredMatrix.columnsOf(matrix), 1, rows);
    Float32Vector some = Float32Vector.allocate(count * bytes / Float.BYTES);
    for (long i = 0; i < count; i++) {
      long row = i * rows / count;
      MemorySegment.copy(whole.segment(), row * bytes, some.segment(), i * bytes, bytes);
    }
    return some;
  }

  /**
   * The share of the change that a format keeps, from 0 to 1. Each matrix counts by its size, so
   * that a large change to a few tokens' rows does not hide what the others lose.
   */
  public double keptIn(WeightFormat format) {
    double kept = 0;
    double weights = 0;
    for (Rows rows : samples) {
      // An export has float16 in place of blocks that the rows do not fill.
      boolean fits = StoredMatrix.columnsOf(rows.matrix()) % format.block() == 0;
      Float32Vector before = rounded(rows.before(), fits ? format : WeightFormat.FLOAT16);
      Float32Vector after = rounded(rows.after(), fits ? format : WeightFormat.FLOAT16);
      double along = 0;
      double squares = 0;
      for (long i = 0; i < before.length(); i++) {
        double change = rows.after().get(i) - rows.before().get(i);
        along += (after.get(i) - before.get(i)) * change;
        squares += change * change;
      }
      if (squares > 0 && Double.isFinite(along)) {
        kept += rows.matrix().size() * along / squares;
        weights += rows.matrix().size();
      }
    }
    return weights == 0 ? 1 : Math.clamp(kept / weights, 0, 1);
  }

  private static Float32Vector rounded(Float32Vector values, WeightFormat format) {
    Float32Vector copy = Float32Vector.allocate(values.length());
    copy.copyFrom(values);
    Rounding.apply(format, copy, copy.length());
    return copy;
  }
}
