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

  /** Receives the unused bias and norm gradients of a frozen model. */
  private final DeviceVector discarded;

  private @Nullable T parameters;
  private @Nullable T gradient;

  protected DecoderPasses(Device device, Layout layout, int vocabulary, SliceAllocator allocator) {
    this.device = device;
    this.layout = layout;
    this.vocabulary = vocabulary;
    this.discarded = allocator.next(TensorSlices.ofFrozen(layout));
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
  protected abstract void logits(
      int[] tokens,
      int from,
      T parameters,
      PassShape shape,
      @Nullable KeyValueCache cache,
      float[] into);
}
