package org.estafette.format.model;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.cache.Sizes;
import org.estafette.device.Device;
import org.estafette.device.FrozenMatrix;
import org.estafette.format.ModelFileException;
import org.estafette.format.model.BaseTensor.Origin;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The weights of a model that is only read. They are mapped from its files as they are stored, or
 * from a cached copy in another format. Asking for their size reads none of them.
 *
 * <p>A mapping ends when nothing refers to it, since a kernel that still reads it would otherwise
 * crash the process. An empty format means "as stored" throughout.
 */
public final class BaseWeights {
  private static final String HOLDER = "base";

  private final Layout layout;
  private final List<BaseTensor> tensors;
  private final Map<String, BaseTensor> byName = new HashMap<>();
  private final List<Path> sources;
  private final Set<TensorSpec> hidden;
  private final Map<TensorSpec, Rounding> rounding = new HashMap<>();

  /** Kept, because some tensors may have been computed. */
  private @Nullable StoredWeights asStored;

  BaseWeights(
      Layout layout,
      List<BaseTensor> tensors,
      List<Path> sources,
      Function<TensorSpec, Rounding> rule) {
    this.layout = layout;
    this.tensors = tensors;
    tensors.forEach(tensor -> byName.put(tensor.name(), tensor));
    this.sources = sources;
    this.hidden = layout.hidden().stream().map(h -> h.tensor()).collect(Collectors.toSet());
    tensors.forEach(t -> rounding.put(t.spec(), rule.apply(t.spec())));
  }

  /**
   * The model in a folder, with its adapter merged if it has one.
   *
   * @param layout the model's, or that of the model with a further adapter, which may be untied
   * @param replaced tensors that this adapter replaces
   * @throws ModelFileException if a tensor is missing or has another shape
   */
  public static BaseWeights merged(ModelFolder folder, Layout layout, Set<String> replaced)
      throws IOException {
    return new BaseTensors(layout).merged(folder, replaced).weights(folder.form().rounding(layout));
  }

  /** The model in a folder or, if that has an adapter, the model below it. */
  public static BaseWeights unmerged(ModelFolder folder) throws IOException {
    BaseTensors found = new BaseTensors(folder.form().layout());
    StoredAdapter adapter = folder.adapters();
    return (adapter == null ? found.merged(folder, Set.of()) : found.below(folder, adapter))
        .weights(folder.form().rounding(folder.form().layout()));
  }

  /**
   * The model in a single safetensors file.
   *
   * @param names maps tensor names of the layout to those in the file
   */
  public static BaseWeights ofFile(Path file, Layout layout, UnaryOperator<String> names)
      throws IOException {
    return new BaseTensors(layout).ofFile(file, names).weights(Rounding.of(layout));
  }

  /** The format that a tensor has in a base of the given format. */
  private WeightFormat formatOf(BaseTensor tensor, Optional<WeightFormat> format) {
    if (format.isEmpty() || !isMatrix(tensor) || !fits(tensor, format.get())) {
      return tensor.stored();
    }
    return format.get() == WeightFormat.Q4_0 && rounding.get(tensor.spec()) == Rounding.MILD
        ? WeightFormat.Q8_0
        : format.get();
  }

  private boolean isMatrix(BaseTensor tensor) {
    return rounding.get(tensor.spec()) != Rounding.NONE && tensor.origin() != Origin.UNUSED;
  }

  private static boolean fits(BaseTensor tensor, WeightFormat format) {
    return StoredMatrix.columnsOf(tensor.spec()) % format.block() == 0;
  }

  private long bytes(BaseTensor tensor, Optional<WeightFormat> format) {
    return formatOf(tensor, format).bytes(tensor.spec().size());
  }

  private List<BaseTensor> used() {
    return tensors.stream().filter(t -> t.origin() != Origin.UNUSED).toList();
  }

  private boolean converts(Optional<WeightFormat> format) {
    return tensors.stream().anyMatch(t -> formatOf(t, format) != t.stored());
  }

  public long bytes(Optional<WeightFormat> format) {
    return used().stream().mapToLong(t -> bytes(t, format)).sum();
  }

  public long bytes(String name, Optional<WeightFormat> format) {
    BaseTensor tensor = byName.get(name);
    return tensor == null || tensor.origin() == Origin.UNUSED ? 0 : bytes(tensor, format);
  }

  public WeightFormat formatOf(String name, Optional<WeightFormat> format) {
    return formatOf(Objects.requireNonNull(byName.get(name), name), format);
  }

  /** The tensors whose values change in a base of that format, with the format of each. */
  Map<String, WeightFormat> rounded(WeightFormat format) {
    Map<String, WeightFormat> rounded = new HashMap<>();
    for (BaseTensor tensor : tensors) {
      WeightFormat own = formatOf(tensor, Optional.of(format));
      if (own != tensor.stored() && own != WeightFormat.FLOAT32) {
        rounded.put(tensor.name(), own);
      }
    }
    return rounded;
  }

  /** The main memory that the weights take in a format. */
  public Footprint footprint(Optional<WeightFormat> format) {
    Stream<BaseTensor> computed = used().stream().filter(t -> t.origin() == Origin.MEMORY);
    long own = converts(format) ? 0 : computed.mapToLong(t -> bytes(t, format)).sum();
    return Footprint.of(HOLDER, "frozen weights", Place.FILE, bytes(format) - own)
        .plus(Footprint.of(HOLDER, "merged weights", Place.HOST, own));
  }

  /**
   * All memory that the weights take if they are {@linkplain Device#stream streamed}, a GPU's too.
   * Those that are not mapped from a file stay.
   */
  public Footprint streamedFootprint(Optional<WeightFormat> format, Device on) {
    Footprint whole = footprint(format);
    boolean cpu = on.name().equals("cpu");
    // Up to three matrices of a block are used as one.
    long largest =
        used().stream()
            .mapToLong(t -> bytes(t, format) * (hidden.contains(t.spec()) ? 3 : 1))
            .max()
            .orElse(0);
    // The system also maps pages around those that are read.
    long mapped = (cpu ? 0 : largest) + 2 * FrozenMatrix.STREAMED_BYTES;
    String purpose = "frozen weights, streamed";
    return Footprint.of(HOLDER, purpose, Place.FILE, Math.min(mapped, whole.bytes(Place.FILE)))
        .plus(Footprint.of(HOLDER, "merged weights", Place.HOST, whole.bytes(Place.HOST)))
        .plus(Footprint.of(HOLDER, purpose, Place.DEVICE, cpu ? 0 : largest));
  }

  /** The format that most weights have in a base of the given format. */
  WeightFormat prevailing(Optional<WeightFormat> format) {
    Map<WeightFormat, Long> weights = new EnumMap<>(WeightFormat.class);
    for (BaseTensor t : tensors) {
      // In a small model the token table may outweigh all else.
      long weight = hidden.contains(t.spec()) ? t.spec().size() : 0;
      weights.merge(formatOf(t, format), weight, Long::sum);
    }
    return weights.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
  }

  /** Format and size for users, such as "q4_0, 2.5 GB". */
  public String describe(Optional<WeightFormat> format) {
    return prevailing(format) + ", " + Sizes.bytes(bytes(format));
  }

  public synchronized StoredWeights asStored() throws IOException {
    if (asStored == null) {
      asStored = collect(Map.of());
    }
    return asStored;
  }

  /**
   * The tensors that an export in a format can copy from their files, by name. These include
   * vectors in float32, which some models keep so beside matrices of 16 bits.
   */
  public Map<String, StoredMatrix> copiedIn(WeightFormat format) throws IOException {
    Map<String, StoredMatrix> copied = new HashMap<>();
    for (BaseTensor t : tensors) {
      boolean exact = t.spec().shape().size() < 2 && t.stored() == WeightFormat.FLOAT32;
      if (t.origin() == Origin.FILE && (exact || t.stored() == format)) {
        copied.put(t.name(), t.source().get());
      }
    }
    return copied;
  }

  /**
   * The weights in a format. If they are stored in another, the first call on a machine converts
   * them, with the caller's compute threads.
   *
   * @param notices receives lines for the user
   * @throws ModelFileException if a weight is not finite in that format
   */
  public StoredWeights open(Optional<WeightFormat> format, Consumer<Notice> notices)
      throws IOException {
    format.ifPresent(wanted -> reportUnconverted(wanted, notices));
    if (!converts(format)) {
      return asStored();
    }
    // The small tensors are copied too, so that no page of the original is needed.
    BaseConversion conversion =
        new BaseConversion(sources.getFirst(), format.orElseThrow(), notices);
    used().forEach(t -> conversion.add(t, formatOf(t, format)));
    List<String> content = new ArrayList<>();
    for (Path source : sources) {
      content.add(FileDigests.ofModel(source).text());
    }
    return collect(conversion.matrices(new BaseCache(notices).get(content, conversion)));
  }

  private StoredWeights collect(Map<String, StoredMatrix> converted) throws IOException {
    Map<String, StoredMatrix> all = new HashMap<>(converted);
    for (BaseTensor tensor : tensors) {
      if (!all.containsKey(tensor.name())) {
        all.put(tensor.name(), tensor.source().get());
      }
    }
    return new StoredWeights(layout, t -> Objects.requireNonNull(all.get(t.name())));
  }

  private void reportUnconverted(WeightFormat format, Consumer<Notice> notices) {
    List<String> left =
        tensors.stream().filter(t -> isMatrix(t) && !fits(t, format)).map(t -> t.name()).toList();
    if (!left.isEmpty()) {
      notices.accept(
          Notice.caution(
              Texts.format(
                  "%s needs rows of a multiple of %d weights, so these stay as stored: %s",
                  format, format.block(), ModelFolder.some(left))));
    }
  }
}
