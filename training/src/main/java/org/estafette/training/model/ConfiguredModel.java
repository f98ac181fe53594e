package org.estafette.training.model;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.device.Device;
import org.estafette.format.model.AdapterConfig;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.format.model.Transformers;
import org.estafette.format.model.TransformersFiles;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Notice;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.DataExtension;
import org.jspecify.annotations.Nullable;

/**
 * A run's model: what it is made of, its stored weights, its initial values, and their names in
 * checkpoints. Computing it is up to an engine.
 */
public final class ConfiguredModel implements AutoCloseable {
  /** How a model gets at the frozen weights below its adapters. */
  public enum Weights {
    /** In the run's format, converted if need be. */
    LOADED,
    /** Read from disk each time that they are used. */
    STREAMED,
    /** Only to look at, so nothing is converted: the format may still change. */
    INSPECTED
  }

  private final RunConfig config;

  /** The run's, or those of a size that is being tried. */
  private final ModelSection keys;

  private final Dataset dataset;

  /** Used only to inspect and initialize the model. */
  private final Device device;

  /** Null unless the model is pretrained. */
  private final @Nullable ModelArchitecture form;

  private final ModelSpec spec;
  private final @Nullable FrozenModel frozen;

  /**
   * Describes the model without loading weights. Wrong keys throw {@link IllegalArgumentException}.
   */
  public ConfiguredModel(
      RunConfig config,
      ModelSection keys,
      Dataset dataset,
      Device device,
      Consumer<Notice> notices) {
    this.config = config;
    this.keys = keys;
    this.dataset = dataset;
    this.device = device;
    Require.argument(
        keys.adapter().isEmpty() || !keys.init().isEmpty(),
        "model.adapter without model.init (expected the model that it adapts, or --model DIR)");
    boolean pretrained = keys.kind().name().equals(PretrainedProvider.KIND);
    boolean newAdapter = pretrained && keys.lora().isPresent();
    Require.argument(
        !keys.adapter().isEmpty() || keys.loraConfig().isEmpty() || newAdapter,
        AdapterSettings.CONFIG_WITHOUT_ADAPTER);
    InitialModel.checkTokenizer(config);
    this.form = pretrained ? readForm(keys) : null;
    ModelSpec plain = form == null ? describePlain() : ModelSpec.of(form);
    ModelArchitecture listed = plain.whyNotBuiltIn().isPresent() ? form : null;
    this.frozen =
        keys.lora().isEmpty()
            ? null
            : FrozenModel.read(
                config, keys, plain, listed, names(plain.transformersConfig()), notices);
    this.spec = frozen == null ? plain : plain.with(frozen.layout());
  }

  private static ModelArchitecture readForm(ModelSection keys) {
    return MethodKind.MODEL.create(
        keys.kind(), (_, values) -> PretrainedProvider.form(values::get));
  }

  private ModelSpec describePlain() {
    TextLimits limits = limits(keys, keys.context(), false);
    try (Model shapes = plain(device, limits)) {
      DeviceTrainer.checkExamples(shapes, dataset);
      if (keys.external()) {
        return ModelSpec.of(
            shapes,
            keys.init().isEmpty() ? Map.of() : InitialModel.siblingConfig(Path.of(keys.init())));
      }
      checkMatrices(shapes.layout());
      ModelProvider provider = MethodKind.MODEL.provider(keys.kind());
      return ModelSpec.of(
          shapes, provider.transformersConfig(request(keys, dataset, device, provider, limits)));
    }
  }

  /** The model of these keys for the built-in engine, without adapters or weights. */
  public static Model architecture(
      ModelSection keys, Dataset dataset, Device on, TextLimits limits) {
    try {
      return MethodKind.MODEL.make(
          keys.kind(), provider -> provider.create(request(keys, dataset, on, provider, limits)));
    } catch (ArithmeticException e) {
      // Models multiply their sizes exactly. A division by zero would be a fault of their code.
      throw String.valueOf(e.getMessage()).contains("overflow")
          ? tooLarge(keys, Integer.MAX_VALUE)
          : e;
    }
  }

  /** Muon counts a matrix with an int. Far beyond that, even planning a run takes too long. */
  private void checkMatrices(Layout layout) {
    long most = config.inner().optimizer().name().equals("muon") ? Integer.MAX_VALUE : 1L << 34;
    if (layout.hidden().stream().anyMatch(w -> (long) w.rows() * w.columns() / w.parts() > most)) {
      throw tooLarge(keys, most);
    }
  }

  private static ConfigException tooLarge(ModelSection keys, long most) {
    return ConfigException.formatted(
        "a tensor of the model is too large (expected at most %,d values); choose smaller sizes"
            + " in model.%s, or a smaller --batch or --context",
        most, keys.kind().name());
  }

  private static ModelProvider.Request request(
      ModelSection keys, Dataset dataset, Device on, ModelProvider provider, TextLimits limits) {
    return new ModelProvider.Request(
        on,
        dataset,
        keys.stepBatch(),
        keys.context(),
        MethodKind.MODEL.values(keys.kind(), provider),
        keys.kind().options(),
        limits);
  }

  /** The limits of these keys, for sequences of at most that length. */
  public static TextLimits limits(ModelSection keys, int length, boolean recompute) {
    return new TextLimits(keys.stepBatch(), keys.batch(), length, recompute);
  }

  /** As {@link #architecture}, for this model. */
  public Model plain(Device on, TextLimits limits) {
    return architecture(keys, dataset, on, limits);
  }

  /** The same with its adapters, if it has any. */
  public Model create(Device on, TextLimits limits, Weights weights) {
    if (frozen == null) {
      return plain(on, limits);
    }
    FrozenBase base = base(on, weights);
    return FrozenModels.adapted(on, (LanguageModel) plain(on, limits), frozen.layout(), base);
  }

  /** The frozen weights of a model with adapters. */
  public FrozenBase base(Device on, Weights weights) {
    SharedBase shared = Objects.requireNonNull(frozen).weights();
    return switch (weights) {
      case LOADED -> shared.on(on);
      case STREAMED -> shared.streamedOn(on);
      case INSPECTED -> shared.inspected(on);
    };
  }

  /** The model for sequences of at most that length, only to look at. The caller closes it. */
  public Model shapes(int length, boolean recompute) {
    return create(device, limits(keys, length, recompute), Weights.INSPECTED);
  }

  public ModelSpec spec() {
    return spec;
  }

  /** The architecture of a pretrained model; empty for any other. */
  public Optional<ModelArchitecture> form() {
    return Optional.ofNullable(form);
  }

  /** The tensors that are trained. */
  public Layout layout() {
    return spec.trained();
  }

  /** Whether it is the model of that size. Batches and recomputation are up to the engine. */
  public boolean has(RunSize size) {
    return size.base().equals(keys.base())
        && size.context() == keys.context()
        && size.adapters() == keys.lora().isPresent();
  }

  /** The memory that the frozen base takes on a device; none without adapters. Reads no weights. */
  public Footprint baseFootprint(Device on) {
    if (frozen == null) {
      return Footprint.NONE;
    }
    // A model of the user's own needs a copy to inspect, and one to compute with.
    boolean mapped = spec.decoder() || spec.whyNotBuiltIn().isPresent();
    long copies = mapped ? 0 : keys.base().isEmpty() ? 1 : 2;
    long bytes = copies * spec.base().length() * Float.BYTES;
    return frozen
        .weights()
        .footprint(keys.base(), on)
        .plus(Footprint.of("base", "weights in float32", Footprint.Place.HOST, bytes));
  }

  /** The same if it is streamed. A model of the user's own holds it all the same. */
  public Footprint streamedBaseFootprint(Device on) {
    return frozen != null && spec.decoder()
        ? frozen.weights().streamedFootprint(on)
        : baseFootprint(on);
  }

  /** Maps the names of the model's own tensors to those in files. */
  private UnaryOperator<String> names(Map<String, Object> known) {
    if (keys.external() || known.isEmpty()) {
      return UnaryOperator.identity();
    }
    return form == null ? Transformers.names() : form.savedNames();
  }

  /** How a checkpoint of the model is to be written. */
  public SavedModel saved() {
    Map<String, Object> known = spec.transformersConfig();
    UnaryOperator<String> names = names(known);
    // A process tokenizes for itself: bytes are only the default of its data.
    boolean unknown = keys.external() && dataset.tokenizer() instanceof ByteTokenizer;
    TransformersFiles beside =
        known.isEmpty() || unknown
            ? new TransformersFiles(
                known, DataExtension.of(config).map(data -> data.files(config)).orElse(Map.of()))
            : TransformersFiles.of(
                known,
                dataset.tokenizer(),
                InitialModel.generationConfig(keys),
                keys.init().isEmpty());
    if (frozen == null) {
      return new SavedModel(names, beside.config(), beside.files(), false);
    }
    Map<String, byte[]> files = new TreeMap<>(beside.files());
    files.putAll(frozen.files(keys));
    return new SavedModel(AdapterConfig.names(frozen.modules()), Map.of(), files, true);
  }

  /** Whether a user's program has the model, and makes its first parameters. */
  public boolean ofProgram() {
    return keys.external();
  }

  /**
   * Whether every node can make the {@link #initialParameters}. Otherwise only the coordinator can.
   */
  public boolean seeded() {
    return !keys.external()
        && keys.adapter().isEmpty()
        && (keys.init().isEmpty() ? spec.whyNotBuiltIn().isEmpty() : keys.lora().isPresent());
  }

  public String describe() {
    Object type = spec.transformersConfig().get("model_type");
    String name = keys.kind().name();
    if (name.equals(PretrainedProvider.KIND) && type != null) {
      name = type + " from " + (keys.init().isEmpty() ? "random weights" : keys.init());
      name += keys.adapter().isEmpty() ? "" : " with " + keys.adapter();
    }
    return Texts.format("%s, %,d parameters", name, spec.base().parameters())
        + (frozen == null ? "" : Texts.format(" and %,d in adapters", layout().parameters()));
  }

  /**
   * The model's initial parameters: from {@code model.init}, or determined by the seed.
   *
   * @throws java.io.UncheckedIOException if the file cannot be read, or holds a different model
   */
  public Float32Vector initialParameters() {

    if (frozen == null && !keys.init().isEmpty()) {
      return InitialModel.read(keys, layout(), names(spec.transformersConfig()));
    }
    if (frozen == null && form != null) {
      return TransformersWeights.draw(form, config.seed());
    }
    if (!keys.adapter().isEmpty() && !keys.loraConfig().isEmpty()) {
      return InitialModel.readAdapter(keys, spec.base(), layout());
    }
    Float32Vector parameters = Float32Vector.allocate(layout().length());
    if (frozen != null && spec.whyNotBuiltIn().isPresent()) {
      frozen.layout().initialize(parameters, config.seed(), frozen.weights().asStored());
      return parameters;
    }
    try (Model model = create(device, limits(keys, keys.context(), false), Weights.INSPECTED)) {
      model.initialize(parameters, config.seed());
    }
    return parameters;
  }

  /** The frozen base's format and size; empty without adapters. */
  public Optional<String> describeBase() {
    return Optional.ofNullable(frozen).map(f -> f.weights().describe());
  }

  /** The frozen base, if there is one, after checking that its files are still the run's. */
  public Optional<StoredWeights> checkedBase() {
    if (frozen == null) {
      return Optional.empty();
    }
    InitialModel.checkModel(keys);
    return Optional.of(openedBase());
  }

  /** The frozen base of a run with adapters. */
  public StoredWeights openedBase() {
    return Objects.requireNonNull(frozen).weights().open();
  }

  /**
   * The same in another format than the run's, for an engine that has run out of memory. The first
   * call on a machine converts it, with the caller's compute threads.
   */
  public StoredWeights openedBase(WeightFormat format) {
    return Objects.requireNonNull(frozen).weights().open(Optional.of(format));
  }

  /** The format of a tensor of the frozen base, which is not converted for that. */
  public WeightFormat baseFormat(String tensor) {
    return Objects.requireNonNull(frozen).weights().formatOf(tensor);
  }

  /** The size of a tensor of the frozen base. */
  public long baseBytes(String tensor) {
    return Objects.requireNonNull(frozen).weights().bytes(tensor);
  }

  /**
   * Converts the frozen base if that is needed, so that no worker has to wait for it.
   *
   * @throws java.io.UncheckedIOException if it cannot be converted
   */
  public void openBase() {
    if (frozen != null) {
      int threads = config.device().threadsOfAll(1, Platform.current().machine().processors());
      try (var _ = ComputeThreads.use(Math.max(threads, ComputeThreads.limit()))) {
        frozen.weights().open();
      }
    }
  }

  /** Frees the frozen base. */
  @Override
  public void close() {
    if (frozen != null) {
      frozen.weights().close();
    }
  }
}
