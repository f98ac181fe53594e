package org.estafette.algorithm.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.estafette.device.Device;
import org.estafette.device.FrozenMatrix;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * The weights of a frozen model on one device, in the formats in which they are stored. All models
 * on that device share its matrices, from any thread; each copies the few biases and norms. Nothing
 * is put on the device before it is used.
 */
public final class FrozenBase implements AutoCloseable {
  private final Device device;
  private final StoredWeights weights;
  private final boolean quantized;
  private final Predicate<String> streams;
  private final Map<List<String>, Stack> stacks = new HashMap<>();
  private @Nullable Float32Vector widened;
  private boolean closed;

  /** Matrices that are used as one. */
  private final class Stack implements Supplier<FrozenMatrix> {
    private final List<String> names;
    private volatile @Nullable FrozenMatrix matrix;

    Stack(List<String> names) {
      this.names = names;
    }

    @Override
    public FrozenMatrix get() {
      FrozenMatrix known = matrix;
      return known == null ? freeze(this) : known;
    }
  }

  /** Allocates nothing. */
  public FrozenBase(Device device, StoredWeights weights) {
    this(device, weights, anyQuantized(weights), _ -> false);
  }

  private FrozenBase(
      Device device, StoredWeights weights, boolean quantized, Predicate<String> streams) {
    this.device = device;
    this.weights = weights;
    this.quantized = quantized;
    this.streams = streams;
  }

  /**
   * A base that need not fit in memory: weights that are mapped from files leave it again after
   * each use. This suits validation and generation; see {@link Device#stream}.
   */
  public static FrozenBase streamed(Device device, StoredWeights weights) {
    return new FrozenBase(device, weights, anyQuantized(weights), _ -> true);
  }

  /** A base that streams only these tensors, such as a table that is only looked up. */
  public static FrozenBase streamed(Device device, StoredWeights weights, List<String> tensors) {
    return new FrozenBase(device, weights, anyQuantized(weights), tensors::contains);
  }

  /** A base whose models ask for the memory that they will need once the weights are quantized. */
  public static FrozenBase toBeQuantized(Device device, StoredWeights weights) {
    return new FrozenBase(device, weights, true, _ -> false);
  }

  /** For weights that are one vector in float32 already; it is not copied. */
  public FrozenBase(Device device, Layout layout, Float32Vector weights) {
    this(device, StoredWeights.of(layout, weights));
    this.widened = weights;
  }

  public Layout layout() {
    return weights.layout();
  }

  public StoredWeights stored() {
    return weights;
  }

  /** Matrices as one, the rows of each below those of the one before; made on first use. */
  synchronized Supplier<FrozenMatrix> matrix(List<String> names) {
    return stacks.computeIfAbsent(names, Stack::new);
  }

  private synchronized FrozenMatrix freeze(Stack stack) {
    Require.state(
        !closed, "the frozen weights are closed (expected their models to be closed first)");
    FrozenMatrix matrix = stack.matrix;
    if (matrix == null) {
      List<StoredMatrix> parts = stack.names.stream().map(weights::get).toList();
      matrix = streams.test(stack.names.getFirst()) ? device.stream(parts) : device.freeze(parts);
      // The operations of other threads do not wait for those of this one.
      device.synchronize();
      stack.matrix = matrix;
    }
    return matrix;
  }

  /** A copy of a small tensor in float32. */
  Float32Vector widen(String name) {
    StoredMatrix tensor = weights.get(name);
    Float32Vector wide = Float32Vector.allocate(tensor.size());
    tensor.widenInto(wide);
    if (streams.test(name)) {
      tensor.release();
    }
    return wide;
  }

  /** Whether any matrix is stored in 8 bits or fewer. */
  boolean isQuantized() {
    return quantized;
  }

  private static boolean anyQuantized(StoredWeights weights) {
    return weights.layout().tensors().stream()
        .anyMatch(tensor -> weights.get(tensor.name()).format().block() > 1);
  }

  /** All weights in float32 on the host, for models that need them in one vector. */
  public synchronized Float32Vector widened() {
    if (widened == null) {
      widened = weights.widen();
    }
    return widened;
  }

  @Override
  public synchronized void close() {
    closed = true;
    for (Stack stack : stacks.values()) {
      FrozenMatrix matrix = stack.matrix;
      stack.matrix = null;
      if (matrix != null) {
        matrix.close();
      }
    }
  }
}
