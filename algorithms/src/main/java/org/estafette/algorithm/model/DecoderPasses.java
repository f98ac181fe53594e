package org.estafette.algorithm.model;

import java.util.Locale;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/**
 * A decoder's forward and backward passes over a few sequences, using preallocated activations.
 *
 * @param <T> tensors of the parameters or of their gradients
 */
public abstract class DecoderPasses<T extends DecoderTensors> {
  protected final Device device;
  private final Layout layout;
  private final int vocabulary;
  private final int width;
  private final int shortTexts;

  /** Receives the unused bias and norm gradients of a frozen model. */
  private final DeviceVector discarded;

  private final Pack pack;

  private @Nullable T parameters;
  private @Nullable T gradient;

  /**
   * The activations at both ends of a pass. R is the number of rows, C the width.
   *
   * @param inputs R ints
   * @param targets R ints
   * @param norm R×C: the input of the output layer
   * @param dNorm R×C: its gradient
   * @param spare R×C that are free between the forward and the backward pass
   * @param logits room for those of {@code outputRows} rows
   */
  public record Ends(
      DeviceVector inputs,
      DeviceVector targets,
      DeviceVector norm,
      DeviceVector dNorm,
      DeviceVector spare,
      DeviceVector logits,
      int outputRows) {}

  protected DecoderPasses(
      Device device,
      DecoderConfig config,
      Layout layout,
      PassShape largest,
      SliceAllocator allocator) {
    this.device = device;
    this.layout = layout;
    this.vocabulary = config.vocabulary();
    this.width = config.width();
    this.shortTexts = config.shortTexts();
    this.discarded = allocator.next(TensorSlices.ofFrozen(layout));
    this.pack = new Pack(device, config, largest, allocator);
  }

  /** Uploads constant data; called once, before any pass. */
  protected void prepare() {}

  /** Slices a vector of parameters or gradients into tensors. */
  protected abstract T tensors(TensorSlices at, boolean isGradient);

  /** The parameters, ready to be read. */
  final T parameters(DeviceVector source) {
    T tensors = parameters;
    if (tensors == null || !tensors.at.source().equals(source)) {
      tensors = tensors(new TensorSlices(layout, source, null), false);
      parameters = tensors;
    }
    tensors.gather(device);
    return tensors;
  }

  /** The gradient, ready for a batch's first pass. */
  final T gradient(DeviceVector source) {
    T tensors = gradient;
    if (tensors == null || !tensors.at.source().equals(source)) {
      tensors = tensors(new TensorSlices(layout, source, null), true);
      gradient = tensors;
      // Zero the padding between tensors once; nothing writes it later.
      device.fill(source, 0);
    }
    tensors.clear(device);
    tensors.gather(device);
    return tensors;
  }

  /** A stand-in for a frozen model's gradient, with which passes only report their products. */
  final T frozen(FrozenProducts products) {
    T tensors = gradient;
    if (tensors == null || !products.equals(tensors.at.frozen())) {
      tensors = tensors(new TensorSlices(layout, discarded, products), true);
      gradient = tensors;
    }
    return tensors;
  }

  /** Validates tokens and copies them to the device, which uses them as unchecked indices. */
  protected final void upload(int[] tokens, int from, int count, DeviceVector to) {
    for (int i = from; i < from + count; i++) {
      if (tokens[i] < 0 || tokens[i] >= vocabulary) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "token %d at position %d (expected 0 … %d)",
                tokens[i],
                i,
                vocabulary - 1));
      }
    }
    device.upload(tokens, from, count, to);
  }

  /** {@link Device#attention} of a block, within each sequence or example. */
  protected final void attention(
      DeviceVector out, DeviceVector kept, DeviceVector qkv, PassShape shape, int layer) {
    if (shape.pack == null) {
      device.attention(out, kept, qkv, shape.block(layer));
    } else {
      shape.pack.attention().forward(layer, out, kept, qkv);
    }
  }

  /** Gradient of {@link #attention}; see {@link Device#attentionBackward}. */
  protected final void attentionBackward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      PassShape shape,
      int layer) {
    if (shape.pack == null) {
      device.attentionBackward(dQkv, dOut, out, kept, qkv, scratch, shape.block(layer));
    } else {
      shape.pack.attention().backward(layer, dQkv, dOut, out, kept, qkv, scratch);
    }
  }

  /**
   * A table with a row for each position, arranged so that row r of the pass finds its own at r mod
   * {@link PassShape#tokens}.
   *
   * @param room rows × width elements, used if positions restart with each example
   */
  protected final DeviceVector byPosition(
      DeviceVector table, int width, DeviceVector room, PassShape shape) {
    if (shape.pack == null) {
      return shape.tokens() > shortTexts
          ? table.slice((long) shortTexts * width, (long) shape.tokens() * width)
          : table;
    }
    device.decoder().lookup(room, shape.pack.positions(), table, shape.rows(), width);
    return room;
  }

  /** Sum of the losses of the counted targets in a batch with marks. */
  final double lossOfExamples(Batch.Tokens tokens, T p) {
    Ends ends = ends();
    double loss = 0;
    for (int at = pack.read(tokens, 0); pack.counted() > 0; at = pack.read(tokens, at)) {
      forwardPack(p);
      for (int first = 0; first < pack.counted(); first += ends.outputRows) {
        loss += outputLoss(ends.spare, ends.targets, gatherChunk(first), p);
      }
    }
    return loss;
  }

  /**
   * As {@link #lossOfExamples}, with the gradient.
   *
   * @param scale factor applied to every token's gradient
   */
  final double lossAndGradientOfExamples(Batch.Tokens tokens, T p, T g, float scale) {
    Ends ends = ends();
    double loss = 0;
    boolean add = false;
    for (int at = pack.read(tokens, 0); pack.counted() > 0; at = pack.read(tokens, at)) {
      forwardPack(p);
      device.fill(ends.dNorm, 0);
      for (int first = 0; first < pack.counted(); first += ends.outputRows) {
        int rows = gatherChunk(first);
        loss +=
            outputBackward(
                ends.spare, ends.targets, ends.spare, rows, p, g, scale, add || first > 0);
        pack.scatter(ends.dNorm, ends.spare, rows);
      }
      backward(p, g, pack.shape(), add);
      add = true;
    }
    return loss;
  }

  private void forwardPack(T p) {
    upload(pack.inputs(), 0, pack.shape().rows(), ends().inputs);
    forward(p, pack.shape(), null);
  }

  /** Gathers as many counted rows as there is room for logits, and returns their number. */
  private int gatherChunk(int first) {
    Ends ends = ends();
    int rows = Math.min(ends.outputRows, pack.counted() - first);
    upload(pack.targets(), first, rows, ends.targets);
    pack.gather(ends.spare, ends.norm, first, rows);
    return rows;
  }

  /** The same object in every call. */
  protected abstract Ends ends();

  /**
   * From {@link Ends#inputs} to {@link Ends#norm}.
   *
   * @param cache of the tokens before; null if there are none
   */
  protected abstract void forward(T parameters, PassShape shape, @Nullable KeyValueCache cache);

  /** Sum of the losses of at most {@link Ends#outputRows} rows of the output layer's input. */
  protected final double outputLoss(DeviceVector norm, DeviceVector targets, int rows, T p) {
    return device.crossEntropy(logits(norm, p, rows), targets, rows, vocabulary);
  }

  /**
   * As {@link #outputLoss}, with the gradients of the output layer and of its input.
   *
   * @param dNorm overwritten; may be {@code norm}
   */
  protected final double outputBackward(
      DeviceVector norm,
      DeviceVector targets,
      DeviceVector dNorm,
      int rows,
      T p,
      T g,
      float scale,
      boolean add) {
    DeviceVector logits = logits(norm, p, rows);
    double loss = device.crossEntropyBackward(logits, targets, rows, vocabulary, scale);
    if (g.at.frozen() == null) {
      device.multiply(true, false, vocabulary, width, rows, logits, norm, add, g.output());
    }
    device.multiply(false, false, rows, width, vocabulary, logits, p.output(), false, dNorm);
    return loss;
  }

  /** The forward pass over sequences {@code first} …, as many as the shape has. */
  protected final void read(Batch.Tokens tokens, int first, T p, PassShape shape) {
    int from = first * tokens.length();
    upload(tokens.inputs(), from, shape.rows(), ends().inputs);
    upload(tokens.targets(), from, shape.rows(), ends().targets);
    forward(p, shape, null);
  }

  /**
   * From {@link Ends#dNorm} to the embedding.
   *
   * @param add whether the matrices' gradients add to what earlier passes left
   */
  protected abstract void backward(T parameters, T gradient, PassShape shape, boolean add);

  /** Sum of the losses of sequences {@code first} …, as many as the shape has. */
  protected abstract double loss(Batch.Tokens tokens, int first, T parameters, PassShape shape);

  /**
   * As {@link #loss}, with the gradient.
   *
   * @param scale factor applied to every token's gradient
   * @param add whether the matrices' gradients add to what earlier passes left
   */
  protected abstract double lossAndGradient(
      Batch.Tokens tokens,
      int first,
      T parameters,
      T gradient,
      PassShape shape,
      float scale,
      boolean add);

  /**
   * The logits after the last token of one sequence of the shape's tokens.
   *
   * @param cache of the tokens before; null if there are none
   */
  final void logits(
      int[] tokens, int from, T p, PassShape shape, @Nullable KeyValueCache cache, float[] into) {
    int count = shape.tokens();
    upload(tokens, from, count, ends().inputs);
    forward(p, shape, cache);
    DeviceVector last = ends().norm.slice((long) (count - 1) * width, width);
    device.download(logits(last, p, 1), into, vocabulary);
  }

  private DeviceVector logits(DeviceVector norm, T p, int rows) {
    device.multiply(false, true, rows, vocabulary, width, norm, p.output(), false, ends().logits);
    return ends().logits;
  }
}
