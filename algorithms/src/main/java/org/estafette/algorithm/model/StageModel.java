package org.estafette.algorithm.model;

import org.estafette.algorithm.data.Batch;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/**
 * A {@linkplain LayerRange range} of a decoder's layers, as one stage of a pipeline computes it. A
 * micro-batch is always a single pass. The activations of several can be kept at once, each in a
 * slot of its own. {@link DecoderStages} makes one. Not thread-safe.
 */
public interface StageModel extends AutoCloseable {
  /**
   * The tensors that are trained here, under their names in the whole model's layout but at offsets
   * of their own. There may be none. Both ends have a tied table.
   */
  Layout layout();

  /** Memory for the activations of all slots. */
  ModelMemory memory();

  /** The most numbers that cross a boundary for one micro-batch. */
  long largestBoundary();

  /**
   * The numbers that cross a boundary for this micro-batch, the same at every stage. Rows on which
   * no loss depends are left out. A micro-batch with 0 must not be computed.
   */
  long boundary(Batch.Tokens batch);

  /** Zeroes the gradient, to which the backward passes from now on add. */
  void beginGradient(DeviceVector gradient);

  /**
   * The forward pass of any stage but the last. It replaces what the slot has kept.
   *
   * @param in from the stage before; null at the first
   * @param out for the next stage; null if the pass is only repeated for its gradient
   */
  void forward(
      int slot,
      Batch.Tokens batch,
      DeviceVector parameters,
      @Nullable DeviceVector in,
      @Nullable DeviceVector out);

  /**
   * The backward pass of the micro-batch in that slot.
   *
   * @param parameters those of its forward pass, possibly in another vector
   * @param dIn for the stage before; null at the first. It is zero if nothing before is trained
   */
  void backward(int slot, DeviceVector parameters, DeviceVector dOut, @Nullable DeviceVector dIn);

  /**
   * Both passes of the last stage.
   *
   * @param in null if this is also the first stage, as is {@code dIn}
   * @param scale factor on every counted token's gradient, such as 1 / the step's counted tokens
   * @return the sum of the counted tokens' losses
   */
  double lossAndBackward(
      Batch.Tokens batch,
      DeviceVector parameters,
      @Nullable DeviceVector in,
      float scale,
      @Nullable DeviceVector dIn);

  /** Completes the gradient after the last backward pass of a step. */
  void endGradient();

  @Override
  void close();
}
