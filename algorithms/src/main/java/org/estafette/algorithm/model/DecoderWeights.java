package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.FrozenProducts.Matrices;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.FrozenMatrix;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * Makes a decoder's layers, each trained, frozen or frozen with adapters, and keeps them pointed at
 * the current parameters and gradient. A decoder asks for them in the order of its forward pass,
 * and only for those in the {@link #range}.
 */
public final class DecoderWeights {
  private static final FrozenProducts IGNORE = (matrices, dOut, in, rows) -> {};

  private final Device device;
  private final Layout architecture;
  private final LayerRange range;
  private final Layout layout;
  private final @Nullable Adaptation adaptation;
  private final int rows;
  private final boolean gradients;
  private final SliceAllocator allocator;

  /** The parameters by name. */
  private final Map<String, TensorSpec> trained = new HashMap<>();

  private final Map<List<String>, Weight> byNames = new HashMap<>();
  private final Map<String, ReplacedRows> withRows = new HashMap<>();
  private final List<Weight> all = new ArrayList<>();
  private final List<Runnable> uploads = new ArrayList<>();
  private final Set<String> used = new HashSet<>();
  private boolean trainsAny;

  private @Nullable DeviceVector parameters;
  private @Nullable DeviceVector gradient;
  private @Nullable FrozenProducts products;

  /** The parts of the gradient to zero before a batch. */
  private List<DeviceVector> accumulated = List.of();

  /**
   * @param architecture all tensors of the model without adapters
   * @param layout of the parameters
   * @param adaptation null if all tensors are parameters
   * @param rows of the largest pass
   * @param gradients whether there is a backward pass
   */
  DecoderWeights(
      Device device,
      Layout architecture,
      LayerRange range,
      Layout layout,
      @Nullable Adaptation adaptation,
      int rows,
      boolean gradients,
      SliceAllocator allocator) {
    this.device = device;
    this.architecture = architecture;
    this.range = range;
    this.layout = layout;
    this.adaptation = adaptation;
    this.rows = rows;
    this.gradients = gradients;
    this.allocator = allocator;
    layout.tensors().forEach(tensor -> trained.put(tensor.name(), tensor));
  }

  public LayerRange range() {
    return range;
  }

  /**
   * Called before a set of layers is made. Several sets share their weights and gradients.
   *
   * @param trainsBefore whether anything before the range is trained
   */
  void beginLayers(boolean trainsBefore) {
    trainsAny = trainsBefore;
  }

  /** The names of the tensors, trained or frozen, of the layers made so far. */
  Set<String> used() {
    return used;
  }

  public boolean hasGradients() {
    return gradients;
  }

  /**
   * Whether to keep activations in bfloat16. Beside a frozen base they take most of the memory, and
   * that is exact enough if the weights or the products are no more exact.
   */
  public boolean keepsBfloat16() {
    return adaptation != null
        && (device.prefersBfloat16Activations() || adaptation.base().isQuantized());
  }

  /** Whether the backward pass must reach the layers made so far, since one of them is trained. */
  public boolean trainsAny() {
    return gradients && trainsAny;
  }

  /**
   * A block's matrices that share their input.
   *
   * @param transposed whether it is a single matrix that is stored inputs × outputs
   */
  public Linear linear(Matrices matrices, boolean transposed) {
    return linear(matrices, transposed, () -> products);
  }

  /** The output matrix, which may be the token table. */
  public Linear output(String name, int vocabulary, int width) {
    ReplacedRows replaced = replacedRows(name, width);
    if (replaced != null) {
      return replaced;
    }
    return linear(
        Matrices.of(name, vocabulary, width), false, () -> products == null ? null : IGNORE);
  }

  private Linear linear(
      Matrices matrices, boolean transposed, Supplier<@Nullable FrozenProducts> listener) {
    Linear layer = unadapted(matrices, transposed, listener);
    return matrices.names().stream().anyMatch(name -> adapter(name) != null)
        ? new AdaptedLinear(device, layer, matrices, transposed, rows, this, allocator)
        : layer;
  }

  private Linear unadapted(
      Matrices matrices, boolean transposed, Supplier<@Nullable FrozenProducts> listener) {
    List<String> names = matrices.names();
    if (names.stream().allMatch(trained::containsKey)) {
      return new TrainedLinear(device, matrices, weight(names, false, false), transposed, listener);
    }
    if (names.stream().noneMatch(trained::containsKey)) {
      return new FrozenLinear(frozen(names), transposed);
    }
    List<Linear> parts =
        IntStream.range(0, names.size())
            .mapToObj(i -> Matrices.of(names.get(i), matrices.outputs().get(i), matrices.inputs()))
            .map(one -> unadapted(one, transposed, listener))
            .toList();
    return new SplitLinear(device, matrices, parts, rows, allocator);
  }

  /** A table of tokens or positions. */
  public Embedding embedding(String name, int width) {
    ReplacedRows replaced = replacedRows(name, width);
    if (replaced != null) {
      return replaced.table();
    }
    Embedding table =
        trained.containsKey(name)
            ? new TrainedEmbedding(device, weight(List.of(name), false, false), width)
            : new FrozenEmbedding(frozen(List.of(name)));
    Adaptation.Adapter adapter = adapter(name);
    if (adapter != null && !adapter.transposed()) {
      throw new IllegalArgumentException(
          name + " has the adapter of a linear layer (expected that of an embedding)");
    }
    return adapter == null
        ? table
        : new AdaptedEmbedding(device, table, adapter, rows, this, allocator);
  }

  /** Null unless some rows of the matrix are trained. */
  private @Nullable ReplacedRows replacedRows(String name, int width) {
    Adaptation.Rows own = adaptation == null ? null : adaptation.rows().get(name);
    if (own == null) {
      return null;
    }
    Weight values = parameter(own.values());
    ReplacedRows layer = withRows.get(name);
    if (layer == null) {
      int vocabulary = architecture.get(name).shape().getFirst();
      layer =
          new ReplacedRows(
              device,
              frozen(List.of(name)),
              values,
              own.tokens(),
              vocabulary,
              width,
              rows,
              allocator);
      withRows.put(name, layer);
      uploads.add(layer::prepare);
    }
    return layer;
  }

  /** A bias or a norm's weights; several names give one after another. */
  public Weight vector(String... names) {
    return weight(List.of(names), true, false);
  }

  /** The factors of a norm that multiplies by 1 + its weights. */
  public Weight vectorPlusOne(String name) {
    return weight(List.of(name), true, true);
  }

  Adaptation.@Nullable Adapter adapter(String matrix) {
    return adaptation == null ? null : adaptation.adapters().get(matrix);
  }

  /** A matrix of an adapter. Its gradient is zero before a batch. */
  Weight parameter(TensorSpec tensor) {
    return weight(List.of(tensor.name()), false, false);
  }

  /** Numbers that are uploaded once. */
  DeviceVector constant(float[] values) {
    DeviceVector target = allocator.next(values.length);
    uploads.add(() -> device.upload(values, 0, values.length, target));
    return target;
  }

  private Weight weight(List<String> names, boolean isVector, boolean plusOne) {
    Weight weight = byNames.get(names);
    if (weight == null) {
      List<Weight.Source> sources = names.stream().map(this::source).toList();
      weight = new Weight(device, sources, isVector, plusOne, gradients, allocator);
      byNames.put(names, weight);
      all.add(weight);
      uploads.add(weight::prepare);
    }
    used.addAll(names);
    trainsAny |= names.stream().anyMatch(trained::containsKey);
    return weight;
  }

  private Weight.Source source(String name) {
    TensorSpec tensor = trained.get(name);
    return tensor == null
        ? new Weight.Stored(base(), architecture.get(name))
        : new Weight.Trained(tensor);
  }

  private Supplier<FrozenMatrix> frozen(List<String> names) {
    used.addAll(names);
    Supplier<FrozenMatrix> matrix = base().matrix(names);
    // A device that is too small should say so before the first step.
    uploads.add(() -> {
      var _ = matrix.get();
    });
    return matrix;
  }

  private FrozenBase base() {
    return Objects.requireNonNull(adaptation, "a tensor is not in the layout").base();
  }

  /** Puts what is frozen on the device; called once, before any pass. */
  void prepare() {
    uploads.forEach(Runnable::run);
  }

  /** Makes the layers use these parameters. */
  void read(DeviceVector source) {
    if (!source.equals(parameters)) {
      parameters = null;
      all.forEach(weight -> weight.sliceValues(source));
      parameters = source;
    }
    // By index: this runs too rarely for the JIT to remove an iterator.
    for (int i = 0; i < all.size(); i++) {
      all.get(i).gather();
    }
  }

  /** Makes the backward passes of a batch write this gradient. */
  void beginGradient(DeviceVector target) {
    products = null;
    if (!target.equals(gradient)) {
      gradient = null;
      all.forEach(weight -> weight.sliceGradient(target));
      accumulated = adaptation == null ? vectorsIn(target) : List.of(target);
      gradient = target;
      // Zero the padding between tensors once; nothing writes it later.
      device.fill(target, 0);
    }
    for (int i = 0; i < accumulated.size(); i++) {
      device.fill(accumulated.get(i), 0);
    }
    for (int i = 0; i < all.size(); i++) {
      all.get(i).beginGradient();
    }
  }

  /** Called after the last pass of a batch. */
  void endGradient() {
    for (int i = 0; i < all.size(); i++) {
      all.get(i).scatter();
    }
  }

  /** Makes backward passes report the products of the blocks, and write no gradient. */
  void reportTo(FrozenProducts listener) {
    if (products == null) {
      all.forEach(weight -> weight.sliceGradient(null));
      gradient = null;
    }
    products = listener;
  }

  /** The biases and norms in a flat vector; adjacent ones are merged. */
  private List<DeviceVector> vectorsIn(DeviceVector flat) {
    List<DeviceVector> vectors = new ArrayList<>();
    long from = -1;
    long end = -1;
    for (TensorSpec t : layout.tensors()) {
      if (t.shape().size() == 1) {
        from = from < 0 ? t.offset() : from;
        end = t.offset() + t.size();
      } else if (from >= 0) {
        vectors.add(flat.slice(from, end - from));
        from = -1;
      }
    }
    if (from >= 0) {
      vectors.add(flat.slice(from, end - from));
    }
    return vectors;
  }
}
