package org.estafette.actor.run;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.ModelSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.DecoderStages;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.model.ModularModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.device.Device;
import org.estafette.format.model.AdapterConfig;
import org.estafette.format.model.GenerationConfig;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.format.model.Transformers;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.jspecify.annotations.Nullable;

/**
 * The configured model: its tensors and initial values, and their names in Python's transformers.
 */
public final class ConfiguredModel {
  private final RunConfig config;
  private final Dataset dataset;

  /** Used only to inspect and initialize the model. */
  private final Device device;

  private final Layout layout;

  /** The tensors of the model without adapters. */
  private final Layout baseLayout;

  private final boolean languageModel;
  private final boolean modular;
  private final @Nullable FrozenModel frozen;
  private final ConfiguredLoss loss;
  private final Optional<ConfiguredPaths> paths;
  private final @Nullable ConfiguredCore core;
  private final Consumer<String> notices;
  private final int vocabulary;
  private volatile boolean recompute;

  /** Whether validation streams the frozen base. */
  private volatile boolean streams;

  /**
   * @param device on which the model is created once to obtain its layout
   */
  ConfiguredModel(RunConfig config, Dataset dataset, Device device, Consumer<String> notices) {
    this.config = config;
    this.dataset = dataset;
    this.device = device;
    this.notices = notices;
    this.recompute = config.model().recompute().orElse(false);
    this.streams = config.stages().fixed();
    if (!config.model().adapter().isEmpty() && config.model().init().isEmpty()) {
      throw new IllegalArgumentException(
          "model.adapter without model.init (expected the model that it adapts, or --model DIR)");
    }
    if (config.model().adapter().isEmpty() && !config.model().loraConfig().isEmpty()) {
      throw new IllegalArgumentException(
          "model.lora.config without model.adapter (expected --model with an adapter, which sets"
              + " both)");
    }
    InitialModel.checkTokenizer(config);
    try (Model probe = createBase(device, recompute)) {
      DeviceTrainer.checkExamples(probe, dataset);
      this.modular = probe instanceof ModularModel;
      this.languageModel = probe instanceof LanguageModel;
      this.vocabulary = probe instanceof LanguageModel text ? text.vocabulary() : 0;
      if (config.paths().enabled() && !(probe instanceof Decoder)) {
        throw PathRules.refusal(
            config, "a model whose layers are not known (expected a built-in language model)");
      }
      this.baseLayout = probe.layout();
      this.frozen =
          config
              .model()
              .lora()
              .map(lora ->
                  FrozenModel.read(config, lora, probe, names(transformersConfig()), notices))
              .orElse(null);
      this.layout = frozen == null ? probe.layout() : frozen.layout().adapters();
      this.core =
          config.core().enabled()
              ? new ConfiguredCore(config, dataset, probe, frozen, this::initialParameters)
              : null;
    }
    this.paths = ConfiguredPaths.of(config, baseLayout, layout);
    this.loss = new ConfiguredLoss(config, dataset, this::initialParameters, notices);
    inspect().close(); // A loss that does not suit the model says so before the run starts.
  }

  /** The model without adapters or weights. */
  static Model architecture(RunConfig config, Dataset dataset, Device on, TextLimits limits) {
    return MethodKind.MODEL.make(
        config.model().kind(),
        provider -> provider.create(request(config, dataset, on, provider, limits)));
  }

  private static ModelProvider.Request request(
      RunConfig config, Dataset dataset, Device on, ModelProvider provider, TextLimits limits) {
    ModelSection m = config.model();
    return new ModelProvider.Request(
        on,
        dataset,
        m.stepBatch(),
        m.context(),
        MethodKind.MODEL.values(m.kind(), provider),
        m.kind().options(),
        limits);
  }

  private TextLimits limits(boolean recomputing) {
    return limits(config, config.model().context(), recomputing);
  }

  static TextLimits limits(RunConfig config, int length, boolean recomputing) {
    ModelSection m = config.model();
    return new TextLimits(m.stepBatch(), m.batch(), length, recomputing);
  }

  /** A new model for one trainer, with the run's loss. */
  Model create(Device on) {
    return loss.applyTo(create(on, recompute), on);
  }

  /** The same for validation, which needs no gradient, and so the activations of one block only. */
  Model createValidated(Device on) {
    return validated(on, streams ? SharedBase::streamedOn : SharedBase::on);
  }

  /** Such a model only to look at, like {@link #inspect()}. */
  Model inspectValidated() {
    return validated(device, SharedBase::inspected);
  }

  private Model validated(Device on, BiFunction<SharedBase, Device, FrozenBase> weights) {
    return loss.applyForValidation(create(on, limitsOfValidation(), weights), on);
  }

  private TextLimits limitsOfValidation() {
    return languageModel ? limits(true).withoutGradients() : limits(recompute);
  }

  /** Its core; empty if it has none. */
  public Optional<ConfiguredCore> core() {
    return Optional.ofNullable(core);
  }

  /**
   * As {@link #create(Device)}, for the core.
   *
   * @param inspected whether it is only to look at, like {@link #inspect()}
   */
  Model createCore(Device on, boolean inspected) {
    Model bare =
        createCore(on, limits(recompute), inspected ? SharedBase::inspected : SharedBase::on);
    return core().orElseThrow().loss().applyTo(bare, on);
  }

  /** The same for validation. */
  Model createValidatedCore(Device on, boolean inspected) {
    BiFunction<SharedBase, Device, FrozenBase> weights =
        inspected ? SharedBase::inspected : streams ? SharedBase::streamedOn : SharedBase::on;
    Model bare = createCore(on, limitsOfValidation(), weights);
    return core().orElseThrow().loss().applyForValidation(bare, on);
  }

  private Model createCore(
      Device on, TextLimits limits, BiFunction<SharedBase, Device, FrozenBase> weights) {
    return core()
        .orElseThrow()
        .create(
            on,
            createBase(on, limits),
            () -> weights.apply(Objects.requireNonNull(frozen).weights(), on));
  }

  /** The parameters of the model without adapters. */
  public long baseParameters() {
    return baseLayout.parameters();
  }

  /** Whether the loss may ask a worker for the model that the run began with. */
  public boolean needsReference() {
    return loss.describe().isPresent();
  }

  ConfiguredLoss loss() {
    return loss;
  }

  /** Whether a worker, even one that joins later, may train only some of the parameters. */
  boolean trainsInParts() {
    return modular || core != null;
  }

  /** Whether stored weights can stand in for the parameters when the loss is only measured. */
  public boolean isMappable() {
    try (Model probe = createBase(device, recompute)) {
      // Another loss may need the parameters, as DPO does for its reference.
      return probe instanceof Decoder && loss.describe().isEmpty();
    }
  }

  /** Whether those of this folder can. */
  public boolean canMap(ModelFolder folder) {
    return isMappable() && baseLayout.equals(folder.form().layout());
  }

  /** As {@link #createValidated(Device)}, on weights that {@link #canMap} accepts. */
  Model createValidated(Device on, MappedModel weights) {
    return weights.create(
        on,
        (LanguageModel) createBase(on, limits(true).withoutGradients()),
        config.device().memory());
  }

  /** A model only to look at, for which no base is converted: the format may still change. */
  Model inspect() {
    return inspect(recompute);
  }

  private Model inspect(boolean recomputing) {
    return loss.applyTo(create(device, limits(recomputing), SharedBase::inspected), device);
  }

  private Model create(Device on, boolean recomputing) {
    return create(on, limits(recomputing), SharedBase::on);
  }

  private Model create(
      Device on, TextLimits limits, BiFunction<SharedBase, Device, FrozenBase> weights) {
    if (frozen == null) {
      return createBase(on, limits);
    }
    FrozenBase base = weights.apply(frozen.weights(), on);
    return FrozenModels.adapted(on, (LanguageModel) createBase(on, limits), frozen.layout(), base);
  }

  /**
   * The memory that the frozen base would take in a format; none without adapters. Reads no
   * weights.
   *
   * @param format empty for that of its files
   * @param on a GPU holds a copy
   */
  Footprint baseFootprint(Optional<WeightFormat> format, Device on) {
    if (frozen == null) {
      return Footprint.NONE;
    }
    try (Model probe = createBase(device, recompute)) {
      boolean widens = FrozenModels.needsWidening((LanguageModel) probe);
      long copies = !widens ? 0 : format.isEmpty() ? 1 : 2; // One to inspect, one to compute with.
      long bytes = copies * baseLayout.length() * Float.BYTES;
      return frozen
          .weights()
          .footprint(format, on)
          .plus(Footprint.of("base", "weights in float32", Footprint.Place.HOST, bytes));
    }
  }

  /**
   * Converts the frozen base if that is needed, so that no worker has to wait for it.
   *
   * @throws java.io.UncheckedIOException if it cannot be converted
   */
  public void openBase() {
    if (frozen != null) {
      int threads = config.device().threadsOfAll(1, ConfiguredThreads.cores());
      try (var _ = ComputeThreads.use(Math.max(threads, ComputeThreads.limit()))) {
        frozen.weights().open();
      }
    }
  }

  /** Has all validators from now on stream the frozen base. */
  public void stream() {
    streams = true;
  }

  boolean streams() {
    return streams;
  }

  /** The memory that it then takes. A model of the user's own holds it all the same. */
  Footprint streamedBaseFootprint() {
    return frozen != null && divided().isPresent()
        ? frozen.weights().streamedFootprint(device)
        : baseFootprint(config.model().base(), device);
  }

  /** How the model is divided into stages, only to look at; empty if it cannot be. */
  Optional<DecoderStages> divided() {
    return divided(config.model().context(), false);
  }

  /** The same for sequences of at most that length. */
  Optional<DecoderStages> divided(int length, boolean recomputing) {
    try (Model probe = create(device, limits(config, length, recomputing), SharedBase::inspected)) {
      return FrozenModels.stages(probe);
    }
  }

  /** Of a language model; otherwise 0. */
  int vocabulary() {
    return vocabulary;
  }

  /** The size of a tensor of the frozen base. */
  long baseBytes(String tensor) {
    return Objects.requireNonNull(frozen).weights().bytes(tensor);
  }

  /** The frozen base of a run with adapters. */
  StoredWeights openedBase() {
    return Objects.requireNonNull(frozen).weights().open();
  }

  /** The frozen base, if there is one, after checking that its files are still the run's. */
  Optional<StoredWeights> checkedBase() {
    if (frozen == null) {
      return Optional.empty();
    }
    InitialModel.checkModel(config.model());
    return Optional.of(openedBase());
  }

  /** The frozen base's format and size; empty without adapters. */
  Optional<String> describeBase() {
    return Optional.ofNullable(frozen).map(f -> f.weights().describe());
  }

  /** Frees the frozen base and the loss's reference. */
  void close() {
    loss.close();
    core().ifPresent(own -> own.loss().close());
    if (frozen != null) {
      frozen.weights().close();
    }
  }

  private Model createBase(Device on, boolean recomputing) {
    return createBase(on, limits(recomputing));
  }

  private Model createBase(Device on, TextLimits limits) {
    return architecture(config, dataset, on, limits);
  }

  /** Its paths, each of which has the {@link #layout}; empty if it has none. */
  public Optional<ConfiguredPaths> paths() {
    return paths;
  }

  /** The tensors of the model. */
  public Layout layout() {
    return layout;
  }

  String describe() {
    ModelSection m = config.model();
    Object type = transformersConfig().get("model_type");
    StringBuilder text = new StringBuilder(m.kind().name());
    if (m.kind().name().equals(PretrainedProvider.KIND) && type != null) {
      text = new StringBuilder(type + " from " + m.init());
      text.append(m.adapter().isEmpty() ? "" : " with " + m.adapter());
    }
    text.append(String.format(Locale.ROOT, ", %,d parameters", baseLayout.parameters()));
    if (frozen != null) {
      text.append(String.format(Locale.ROOT, " and %,d in adapters", layout.parameters()));
    }
    return text.toString();
  }

  /** Elements of device memory that a model needs besides its vectors. */
  long activations() {
    return activations(recompute);
  }

  private long activations(boolean recomputing) {
    try (Model probe = inspect(recomputing)) {
      return probe.memory().elements();
    }
  }

  /**
   * Elements needed with activation recomputation; empty if that is already on, disabled or
   * unsupported.
   */
  Optional<Long> activationsIfRecomputed() {
    return languageModel && !recompute && config.model().recompute().isEmpty()
        ? Optional.of(activations(true))
        : Optional.empty();
  }

  /** Enables activation recomputation for all models created from now on. */
  void recompute() {
    recompute = true;
    notices.accept(
        "memory    is short: activations are recomputed in the backward pass (model.recompute)");
  }

  /** The content of config.json; empty if transformers does not support the model. */
  public Map<String, Object> transformersConfig() {
    ModelSection m = config.model();
    if (m.external()) {
      return m.init().isEmpty() ? Map.of() : InitialModel.siblingConfig(Path.of(m.init()));
    }
    ModelProvider provider = MethodKind.MODEL.provider(m.kind());
    return provider.transformersConfig(request(config, dataset, device, provider, limits(false)));
  }

  /** Maps the names of the model's own tensors to those in files. */
  private UnaryOperator<String> names(Map<String, Object> known) {
    return config.model().external() || known.isEmpty()
        ? UnaryOperator.identity()
        : Transformers.names();
  }

  /** How a checkpoint of the model is to be written. */
  SavedModel saved() {
    Map<String, Object> known = transformersConfig();
    UnaryOperator<String> names = names(known);
    // A process tokenizes for itself: bytes are only the default of its data.
    boolean unknown = config.model().external() && dataset.tokenizer() instanceof ByteTokenizer;
    Map<String, byte[]> ofData =
        known.isEmpty() || unknown
            ? TableSettings.files(config)
            : GenerationConfig.complete(dataset.tokenizer().files(), known);
    if (frozen == null) {
      return new SavedModel(names, known, ofData, false);
    }
    Map<String, byte[]> files = new TreeMap<>(ofData);
    files.putAll(frozen.files(config.model()));
    return new SavedModel(AdapterConfig.names(frozen.modules()), Map.of(), files, true);
  }

  /**
   * Whether every node can make the {@link #initialParameters}. Otherwise only the coordinator can.
   */
  public boolean seeded() {
    return !config.model().external()
        && config.model().adapter().isEmpty()
        && (config.model().init().isEmpty() || config.model().lora().isPresent());
  }

  /**
   * The model's initial parameters: from {@code model.init}, or determined by the seed.
   *
   * @throws java.io.UncheckedIOException if the file cannot be read, or holds a different model
   */
  public Float32Vector initialParameters() {
    ModelSection m = config.model();
    if (frozen == null && !m.init().isEmpty()) {
      return InitialModel.read(m, layout, names(transformersConfig()));
    }
    if (!m.loraConfig().isEmpty()) {
      return InitialModel.readAdapter(m, baseLayout, layout);
    }
    Float32Vector parameters = Float32Vector.allocate(layout.length());
    try (Model model = create(device, limits(recompute), SharedBase::inspected)) {
      model.initialize(parameters, config.seed());
    }
    return parameters;
  }
}
