package org.estafette.algorithm.model;

import java.util.Locale;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;

/**
 * The logic shared by all decoder-only transformers.
 *
 * <p>A batch is processed in passes of a few sequences each, so that a layer's activations stay in
 * the cache; gradients accumulate over the passes, in the batch's order. A batch with marks is
 * processed in {@linkplain Pack packs} of as many rows.
 *
 * @param <T> tensors of the parameters or of their gradients
 */
public abstract class Decoder<T extends DecoderTensors> implements LanguageModel {
  private final Device device;
  private final DecoderConfig config;
  private final Layout layout;
  private final TextLimits limits;
  private final int sequences;
  private final ModelWorkspace<DecoderPasses<T>> workspace;
  private final PassShape fullShape;
  private PassShape remainderShape;

  /** Creates a decoder's forward and backward passes. */
  @FunctionalInterface
  protected interface PassesFactory<T extends DecoderTensors> {
    /**
     * Allocates their activations.
     *
     * @param largest the largest pass
     */
    DecoderPasses<T> create(Layout layout, PassShape largest, SliceAllocator allocator);
  }

  /** Allocates nothing on the device. */
  protected Decoder(
      Device device, DecoderConfig config, TextLimits limits, PassesFactory<T> passes) {
    this.device = device;
    this.config = config;
    this.layout = config.layout();
    this.limits = limits;
    this.sequences = limits.together(device.preferredRows(config.width()));
    PassShape largest = new PassShape(config, sequences, limits.length());
    this.fullShape = largest;
    this.remainderShape = largest;
    this.workspace =
        new ModelWorkspace<>(
            device,
            "activations of " + config + " for " + largest.rows() + " tokens",
            SliceAllocator.elements(allocator -> passes.create(layout, largest, allocator)),
            memory -> {
              DecoderPasses<T> created = passes.create(layout, largest, new SliceAllocator(memory));
              created.prepare();
              return created;
            });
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
    DecoderPasses<T> passes = workspace.get();
    Batch.Tokens tokens = check(batch);
    if (tokens.counted() == 0) {
      device.fill(gradient, 0);
      return 0;
    }
    return lossAndGradient(tokens, parameters, passes.gradient(gradient));
  }

  @Override
  public final int tokensAtOnce() {
    return sequences * limits.length();
  }

  @Override
  public final double lossAndProducts(
      Batch batch, DeviceVector parameters, FrozenProducts products) {
    DecoderPasses<T> passes = workspace.get();
    Batch.Tokens tokens = check(batch);
    return tokens.counted() == 0 ? 0 : lossAndGradient(tokens, parameters, passes.frozen(products));
  }

  private double lossAndGradient(Batch.Tokens tokens, DeviceVector parameters, T g) {
    DecoderPasses<T> passes = workspace.get();
    T p = passes.parameters(parameters);
    int counted = tokens.counted();
    float scale = 1f / counted;
    double loss = 0;
    if (counted < tokens.tokens()) {
      loss = passes.lossAndGradientOfExamples(tokens, p, g, scale);
    } else {
      for (int s = 0; s < tokens.size(); s += sequences) {
        PassShape shape = shape(Math.min(sequences, tokens.size() - s), tokens.length());
        loss += passes.lossAndGradient(tokens, s, p, g, shape, scale, s > 0);
      }
    }
    g.scatter(device);
    return loss / counted;
  }

  @Override
  public final double loss(Batch batch, DeviceVector parameters) {
    Batch.Tokens tokens = check(batch);
    DecoderPasses<T> passes = workspace.get();
    T p = passes.parameters(parameters);
    int counted = tokens.counted();
    if (counted < tokens.tokens()) {
      return counted == 0 ? 0 : passes.lossOfExamples(tokens, p) / counted;
    }
    double loss = 0;
    for (int s = 0; s < tokens.size(); s += sequences) {
      PassShape shape = shape(Math.min(sequences, tokens.size() - s), tokens.length());
      loss += passes.loss(tokens, s, p, shape);
    }
    return loss / tokens.tokens();
  }

  /**
   * The logits that follow a text.
   *
   * @param tokens the text
   * @param from first token that the model sees
   * @param count tokens that it sees, 1 … context
   * @param into one logit per token of the vocabulary
   */
  public final void logits(
      int[] tokens, int from, int count, DeviceVector parameters, float[] into) {
    if (count < 1 || count > limits.length()) {
      throw new IllegalArgumentException(
          String.format(Locale.ROOT, "count=%d (expected 1 … context=%d)", count, limits.length()));
    }
    DecoderPasses<T> passes = workspace.get();
    passes.logits(tokens, from, passes.parameters(parameters), shape(1, count), null, into);
  }

  @Override
  public final KeyValueCache newCache() {
    return new KeyValueCache(
        device, config.attentionShape(0, 1, limits.length()), config.layers(), config.shortTexts());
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
    DecoderPasses<T> passes = workspace.get();
    passes.logits(tokens, from, passes.parameters(parameters), shape(1, count), cache, into);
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
    if (tokens.size() > limits.batch() || tokens.length() > limits.length()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "batch of %d sequences of %d tokens (expected at most %d of %d)",
              tokens.size(),
              tokens.length(),
              limits.batch(),
              limits.length()));
    }
    return tokens;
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
