package org.estafette.algorithm.model;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.memory.Layout;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Divides a decoder into stages. Nothing here reads a weight or allocates on the device, so a
 * frozen base only needs the tensors of the stages that will compute.
 *
 * <p>This class and {@link StageModel} share the decoder's package, because they drive its passes,
 * which are not public.
 */
public final class DecoderStages {
  private final Device device;
  private final DecoderConfig config;
  private final Layout architecture;
  private final Layout parameters;
  private final TextLimits limits;
  private final Decoder.PassesFactory factory;
  private final @Nullable Adaptation adaptation;

  /** Kept, because placing layers asks about many ranges. */
  private final Map<Integer, Set<String>> namesByLayer = new ConcurrentHashMap<>();

  /** The result outlives the decoder. */
  public DecoderStages(Decoder decoder) {
    Decoder.Blueprint whole = decoder.blueprint();
    this.device = whole.device();
    this.config = whole.config();
    this.architecture = whole.architecture();
    this.limits = whole.limits();
    this.factory = whole.factory();
    this.adaptation = whole.adaptation();
    this.parameters = decoder.layout();
  }

  public int layers() {
    return config.layers();
  }

  /** The numbers that cross a boundary for each token. */
  public int width() {
    return config.width();
  }

  /** The tensors that a stage trains: its {@link StageModel#layout}. */
  public Layout parameters(LayerRange range) {
    return parameters.only(names(range));
  }

  /**
   * The tensors of the model without adapters that a stage computes with. With adapters, its frozen
   * base needs no others.
   */
  public Layout baseTensors(LayerRange range) {
    return architecture.only(names(range));
  }

  /** The multiply-adds of a block for each token, in both passes together. */
  public double blockCost() {
    long weights = architecture.hidden().stream().mapToLong(h -> h.tensor().size()).sum();
    double attention = 0;
    for (int l = 0; l < layers(); l++) {
      AttentionShape shape = config.attentionShape(l, 1, limits.length());
      attention += 2.0 * shape.width() * Math.min(shape.window(), (shape.tokens() + 1) / 2.0);
    }
    int again = limits.recompute() ? 1 : 0;
    return ((double) weights * (products() + again) + (attention + adapters()) * (3 + again))
        / layers();
  }

  /** The weights of the blocks' adapters. */
  private long adapters() {
    if (adaptation == null) {
      return 0;
    }
    return architecture.hidden().stream()
        .map(h -> adaptation.adapters().get(h.tensor().name()))
        .filter(Objects::nonNull)
        .mapToLong(adapter -> adapter.a().size() + adapter.b().size())
        .sum();
  }

  /** The cost of the output layer, which only computes the tokens that count in the loss. */
  public double outputCost() {
    return (double) config.vocabulary() * config.width() * products();
  }

  /** A frozen matrix has no gradient of its own. */
  private int products() {
    return adaptation == null ? 3 : 2;
  }

  /**
   * A stage. It recomputes if the decoder does.
   *
   * @param sequences the most in a micro-batch
   * @param slots micro-batches whose activations are kept at once; the last stage needs only one
   * @throws IllegalArgumentException if the model has no such layers, or cannot be divided
   */
  public StageModel create(LayerRange range, int sequences, int slots) {
    if (sequences < 1 || slots < 1 || !limits.gradients()) {
      throw new IllegalArgumentException(
          Texts.format(
              "sequences=%d, slots=%d, gradients=%b (expected >= 1, and a model that is trained)",
              sequences, slots, limits.gradients()));
    }
    Layout own = parameters(range);
    boolean trainsBefore =
        range.first() > 0 && parameters(new LayerRange(0, range.first())).length() > 0;
    PassShape largest = new PassShape(config, sequences, limits.length());
    int count = range.end() == layers() ? 1 : slots;
    Function<SliceAllocator, DecoderPasses[]> passes =
        allocator -> passes(range, own, trainsBefore, largest, count, allocator);
    return new StageModel(device, config, range, own, trainsBefore, largest, passes);
  }

  /** The tensors of a range, trained or frozen. */
  private Set<String> names(LayerRange range) {
    if (range.end() > layers()) {
      throw new IllegalArgumentException(
          range + " (expected some of the model's " + new LayerRange(0, layers()) + ")");
    }
    Set<String> names = new HashSet<>();
    for (int l = range.first(); l < range.end(); l++) {
      names.addAll(namesByLayer.computeIfAbsent(l, this::inspect));
    }
    return names;
  }

  /** Makes the passes of one block without memory, to see which tensors they ask for. */
  private Set<String> inspect(int layer) {
    LayerRange range = new LayerRange(layer, layer + 1);
    PassShape smallest = new PassShape(config, 1, 1);
    DecoderPasses passes =
        passes(range, parameters, false, smallest, 1, SliceAllocator.unbounded())[0];
    if (passes.ends() == null) {
      throw new IllegalArgumentException(
          config + " cannot be divided into stages (expected GPT-2 or a model like Llama)");
    }
    return passes.weights.used();
  }

  private DecoderPasses[] passes(
      LayerRange range,
      Layout layout,
      boolean trainsBefore,
      PassShape largest,
      int count,
      SliceAllocator allocator) {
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
    DecoderPasses[] all = new DecoderPasses[count];
    for (int i = 0; i < count; i++) {
      weights.beginLayers(trainsBefore);
      all[i] = factory.create(weights, largest, allocator);
    }
    return all;
  }
}
