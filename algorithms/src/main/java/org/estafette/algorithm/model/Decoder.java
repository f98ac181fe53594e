package org.estafette.algorithm.model;

import org.estafette.algorithm.data.Batch;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The logic shared by all decoder-only transformers.
 *
 * <p>A batch is processed in passes of a few sequences each, so that a layer's activations stay in
 * the cache; gradients accumulate over the passes, in the batch's order. A batch with marks is
 * processed in {@linkplain Pack packs} of as many rows.
 */
public abstract class Decoder implements LanguageModel, Generator.Batching {
  private final Device device;
  private final DecoderConfig config;
  private final Layout architecture;
  private final Layout layout;
  private final TextLimits limits;
  private final PassesFactory factory;
  private final @Nullable Adaptation adaptation;
  private final int sequences;
  private final ModelWorkspace<DecoderPasses> workspace;
  private final PassShape fullShape;
  private PassShape remainderShape;

  /** Creates a decoder's forward and backward passes. */
  @FunctionalInterface
  protected interface PassesFactory {
    /** Makes their layers, and allocates their activations. */
    DecoderPasses create(DecoderWeights weights, PassShape largest, SliceAllocator allocator);
  }

  /** All that it takes to make the passes of some of a decoder's blocks. */
  record Blueprint(
      Device device,
      DecoderConfig config,
      Layout architecture,
      TextLimits limits,
      PassesFactory factory,
      @Nullable Adaptation adaptation) {}

  /** A decoder whose parameters are all its weights. Allocates nothing on the device. */
  protected Decoder(Device device, DecoderConfig config, TextLimits limits, PassesFactory passes) {
    this(device, config, limits, passes, null);
  }

  /** Another decoder's architecture on frozen weights. Allocates nothing on the device. */
  protected Decoder(Decoder other, Adaptation adaptation) {
    this(other.device, other.config, other.limits, other.factory, adaptation);
  }

  private Decoder(
      Device device,
      DecoderConfig config,
      TextLimits limits,
      PassesFactory factory,
      @Nullable Adaptation adaptation) {
    this.device = device;
    this.config = config;
    this.architecture = config.layout();
    this.layout = adaptation == null ? architecture : adaptation.parameters();
    this.limits = limits;
    this.factory = factory;
    this.adaptation = adaptation;
    this.sequences = limits.together(device.preferredRows(config.width()));
    this.fullShape = PassShape.largest(config, sequences, limits);
    this.remainderShape = fullShape;
    this.workspace =
        new ModelWorkspace<>(
            device,
            "activations of " + config + " for " + fullShape.rows() + " tokens",
            SliceAllocator.elements(this::createPasses),
            memory -> {
              DecoderPasses created = createPasses(new SliceAllocator(memory));
              created.weights.prepare();
              created.prepare();
              return created;
            });
  }

  private DecoderPasses createPasses(SliceAllocator allocator) {
    return createPasses(new LayerRange(0, config.layers()), fullShape, allocator);
  }

  private DecoderPasses createPasses(
      LayerRange range, PassShape largest, SliceAllocator allocator) {
    DecoderWeights weights =
        new DecoderWeights(
            device,
            architecture,
            range,
            layout,
            adaptation,
            largest.rows(),
            limits.gradients(),
            allocator);
    return factory.create(weights, largest, allocator);
  }

  public final DecoderConfig config() {
    return config;
  }

  /** A new decoder of another architecture, with the device and the limits of this one. */
  public final Model with(DecoderConfig other) {
    return other.create(device, limits);
  }

  /** What this decoder is made of, which outlives it. */
  final Blueprint blueprint() {
    return new Blueprint(device, config, architecture, limits, factory, adaptation);
  }

  /** The blocks, if each can be computed alone; 0 if the passes do not say where a block ends. */
  public final int separableLayers() {
    try {
      DecoderPasses first =
          createPasses(
              new LayerRange(0, 1), new PassShape(config, 1, 1), SliceAllocator.unbounded());
      return first.ends() == null ? 0 : config.layers();
    } catch (IllegalArgumentException e) {
      return 0;
    }
  }

  @Override
  public final int vocabulary() {
    return config.vocabulary();
  }

  @Override
  public final boolean acceptsSmallerBatches() {
    return true;
  }

  @Override
  public final boolean readsExamples() {
    return true;
  }

  @Override
  public final int context() {
    return limits.length();
  }

  @Override
  public final Layout layout() {
    return layout;
  }

  @Override
  public final double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    DecoderWeights weights = forGradients();
    Batch.Tokens tokens = check(batch);
    if (tokens.counted() == 0) {
      device.fill(gradient, 0);
      return 0;
    }
    weights.beginGradient(gradient);
    double loss = meanLoss(tokens, parameters, true);
    weights.endGradient();
    return loss;
  }

  @Override
  public final int tokensAtOnce() {
    return sequences * limits.length();
  }

  @Override
  public final double lossAndProducts(
      Batch batch, DeviceVector parameters, FrozenProducts products) {
    if (adaptation != null) {
      throw new UnsupportedOperationException("a model with adapters cannot be adapted again");
    }
    forGradients().reportTo(products);
    return meanLoss(check(batch), parameters, true);
  }

  final DecoderWeights forGradients() {
    if (!limits.gradients()) {
      throw new IllegalStateException(
          config + " was made without gradients (expected limits for a model that is trained)");
    }
    return workspace.get().weights;
  }

  @Override
  public final double loss(Batch batch, DeviceVector parameters) {
    return meanLoss(check(batch), parameters, false);
  }

  private double meanLoss(Batch.Tokens tokens, DeviceVector parameters, boolean backward) {
    DecoderPasses passes = reading(parameters);
    int counted = tokens.counted();
    if (counted == 0) {
      return 0;
    }
    float scale = backward ? 1f / counted : 0;
    if (counted < tokens.tokens()) {
      return passes.lossOfExamples(tokens, scale) / counted;
    }
    double loss = 0;
    for (int s = 0; s < tokens.size(); s += sequences) {
      PassShape shape = shape(Math.min(sequences, tokens.size() - s), tokens.length());
      loss += passes.loss(tokens, s, shape, scale);
    }
    return loss / counted;
  }

  final DecoderPasses reading(DeviceVector parameters) {
    DecoderPasses passes = workspace.get();
    passes.weights.read(parameters);
    return passes;
  }

  @Override
  public final long cacheElements() {
    return cacheElements(1, limits.length());
  }

  @Override
  public final long cacheElements(int draws, int tokens) {
    long batch =
        cacheElements(BatchSampler.cacheSize(this, draws, Math.clamp(tokens, 1, steadyText())));
    long alone = cacheElements(KeyValueCache.Size.ofOneText(limits.length()));
    return tokens > steadyText() ? Math.max(batch, alone) : batch;
  }

  final long cacheElements(KeyValueCache.Size size) {
    return KeyValueCache.elements(config, size);
  }

  /** The longest text whose keys and values stay the same while it grows. */
  final int steadyText() {
    return Math.min(limits.length(), config.shortTexts());
  }

  @Override
  public final KeyValueCache newCache() {
    return newCache(KeyValueCache.Size.ofOneText(limits.length()));
  }

  final KeyValueCache newCache(KeyValueCache.Size size) {
    return new KeyValueCache(device, config, size);
  }

  @Override
  public final void logits(
      int[] tokens,
      int from,
      int count,
      DeviceVector parameters,
      KeyValueCache cache,
      float[] into) {
    cache.checkRoom(count);
    reading(parameters).logits(tokens, from, shape(1, count), cache, into);
    cache.advance(count);
  }

  @Override
  public final ModelMemory memory() {
    return workspace;
  }

  @Override
  public final void close() {
    workspace.close();
  }

  private Batch.Tokens check(Batch given) {
    if (!(given instanceof Batch.Tokens tokens)) {
      throw new IllegalArgumentException(
          "batch="
              + given.getClass().getSimpleName()
              + " (expected Tokens: a language model trains on text)");
    }
    if (tokens.size() > limits.batch() || !isPaddingBeyondLimit(tokens)) {
      throw new IllegalArgumentException(
          Texts.format(
              "batch of %d sequences of %d tokens (expected at most %d of %d)",
              tokens.size(), tokens.length(), limits.batch(), limits.length()));
    }
    return tokens;
  }

  /** Packs leave the padding out, so it needs no room. */
  private boolean isPaddingBeyondLimit(Batch.Tokens tokens) {
    for (int s = 0; s < tokens.size(); s++) {
      for (int i = limits.length(); i < tokens.length(); i++) {
        if (tokens.targets()[s * tokens.length() + i] != Batch.Tokens.PADDING) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Caches the shapes of a full pass and of a batch's remainder, so that steps allocate nothing.
   */
  private PassShape shape(int count, int tokens) {
    if (fullShape.is(count, tokens)) {
      return fullShape;
    }
    if (!remainderShape.is(count, tokens)) {
      remainderShape = new PassShape(config, count, tokens);
    }
    return remainderShape;
  }
}
