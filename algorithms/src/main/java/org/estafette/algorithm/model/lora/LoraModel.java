package org.estafette.algorithm.model.lora;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.ObjDoubleConsumer;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/**
 * A model whose own weights are frozen while low-rank adapters are trained (LoRA; Hu et al., 2021):
 * its parameters are the adapters alone.
 *
 * <pre>y = x·W₀ᵀ + alpha/r·(x·Aᵀ)·Bᵀ</pre>
 *
 * <p>The built-in decoders compute just that, on weights that stay as they are stored. Any other
 * language model gets a copy of its weights in float32, to which the adapters are added.
 */
public final class LoraModel implements Model, Generator.Batching {
  private final LanguageModel base;
  private final Model adapted;
  private final Function<DeviceVector, Generator> generators;

  /** The frozen weights, unless they belong to the caller. */
  private final @Nullable FrozenBase own;

  /**
   * Allocates nothing on the device. See {@link FrozenModels} for weights in fewer bits, and for
   * sharing them on a GPU.
   *
   * @param base the frozen model; closed with this one
   * @param layout of the adapters of such a model
   * @param weights the model's own, not changed; several models may share them
   */
  public LoraModel(Device device, LanguageModel base, LoraLayout layout, Float32Vector weights) {
    this(device, base, layout, new FrozenBase(device, base.layout(), weights), true);
  }

  /**
   * @param owns whether the weights are closed with this model
   */
  LoraModel(
      Device device, LanguageModel base, LoraLayout layout, FrozenBase weights, boolean owns) {
    this.base = base;
    this.own = owns ? weights : null;
    if (base instanceof Decoder architecture) {
      AdaptedDecoder decoder = new AdaptedDecoder(architecture, layout, weights);
      this.adapted = decoder;
      this.generators = x -> new Generator(decoder, x);
    } else {
      MergedModel merged = new MergedModel(device, base, layout, weights.widened());
      this.adapted = merged;
      this.generators = merged::generator;
    }
  }

  /** The model that computes, if it is a built-in decoder. */
  Optional<Decoder> decoder() {
    return adapted instanceof Decoder decoder ? Optional.of(decoder) : Optional.empty();
  }

  /** See {@link LanguageModel#cacheElements}. */
  public long cacheElements() {
    return base.cacheElements();
  }

  @Override
  public long cacheElements(int draws, int tokens) {
    return Generator.cacheElements(base, draws, tokens);
  }

  @Override
  public Layout layout() {
    return adapted.layout();
  }

  @Override
  public void initialize(Float32Vector x, long seed) {
    adapted.initialize(x, seed);
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector x, DeviceVector dx) {
    return adapted.lossAndGradient(batch, x, dx);
  }

  @Override
  public void reportFigures(ObjDoubleConsumer<String> figures) {
    adapted.reportFigures(figures);
  }

  @Override
  public double loss(Batch batch, DeviceVector x) {
    return adapted.loss(batch, x);
  }

  /** Continues texts with these adapters, until this model is used for something else. */
  public Generator generator(DeviceVector x) {
    return generators.apply(x);
  }

  @Override
  public boolean acceptsSmallerBatches() {
    return base.acceptsSmallerBatches();
  }

  @Override
  public boolean readsExamples() {
    return base.readsExamples();
  }

  @Override
  public ModelMemory memory() {
    return adapted.memory();
  }

  @Override
  public void close() {
    adapted.close();
    base.close();
    if (own != null) {
      own.close();
    }
  }
}
