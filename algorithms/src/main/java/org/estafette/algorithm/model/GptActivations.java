package org.estafette.algorithm.model;

import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a pass through a GPT writes: one piece of memory, cut once. R rows (tokens of all
 * sequences of a pass), C the width, V the vocabulary.
 */
final class GptActivations {
  /** R ints. */
  final DeviceVector inputs;

  /** R ints. */
  final DeviceVector targets;

  final Block[] blocks;

  /** R×C: what enters the last layer norm. */
  final DeviceVector residual;

  /** R×C. */
  final DeviceVector norm;

  final DeviceVector normMean;
  final DeviceVector normRstd;

  /** R×V. */
  final DeviceVector logits;

  /** R×C: a branch before it joins the residual; in the backward pass the gradient of one. */
  final DeviceVector branch;

  /** R×C: gradient of the residual stream. */
  final DeviceVector dResidual;

  /** R×3C. */
  final DeviceVector dQkv;

  /** R×I, with I the inner width. */
  final DeviceVector dHidden;

  final DeviceVector scratch;

  /**
   * Cuts them.
   *
   * @param shape of the largest pass
   * @param recompute whether all blocks share their activations, which are computed again for the
   *     gradient
   */
  GptActivations(
      Device device,
      GptConfig config,
      AttentionShape shape,
      boolean recompute,
      SliceAllocator allocator) {
    int rows = shape.rows();
    long width = (long) rows * config.width();
    long inner = (long) rows * config.inner();
    inputs = allocator.next(rows);
    targets = allocator.next(rows);
    blocks = new Block[config.layers()];
    for (int l = 0; l < blocks.length; l++) {
      blocks[l] =
          new Block(
              allocator,
              rows,
              width,
              inner,
              device.attentionKept(shape),
              recompute && l > 0 ? blocks[0] : null);
    }
    residual = allocator.next(width);
    norm = allocator.next(width);
    normMean = allocator.next(rows);
    normRstd = allocator.next(rows);
    logits = allocator.next((long) rows * config.vocabulary());
    branch = allocator.next(width);
    dResidual = allocator.next(width);
    dQkv = allocator.next(3 * width);
    dHidden = allocator.next(inner);
    scratch = allocator.next(device.attentionScratch(shape));
  }

  /** What one transformer block keeps for its gradient. */
  static final class Block {
    /** R×C: what enters the block. */
    final DeviceVector in;

    final DeviceVector norm1;
    final DeviceVector mean1;
    final DeviceVector rstd1;

    /** R×3C. */
    final DeviceVector qkv;

    final DeviceVector kept;

    /** R×C. */
    final DeviceVector attended;

    /** R×C: what enters the second layer norm. */
    final DeviceVector middle;

    final DeviceVector norm2;
    final DeviceVector mean2;
    final DeviceVector rstd2;

    /** R×I: what enters the GELU, and behind it the slope there. */
    final DeviceVector up;

    /** R×I, behind the GELU. */
    final DeviceVector hidden;

    /**
     * @param shared the block whose activations this one uses, too, except for {@link #in}; null if
     *     it has its own
     */
    private Block(
        SliceAllocator allocator,
        int rows,
        long width,
        long inner,
        long kept,
        @Nullable Block shared) {
      in = allocator.next(width);
      if (shared != null) {
        norm1 = shared.norm1;
        mean1 = shared.mean1;
        rstd1 = shared.rstd1;
        qkv = shared.qkv;
        this.kept = shared.kept;
        attended = shared.attended;
        middle = shared.middle;
        norm2 = shared.norm2;
        mean2 = shared.mean2;
        rstd2 = shared.rstd2;
        up = shared.up;
        hidden = shared.hidden;
        return;
      }
      norm1 = allocator.next(width);
      mean1 = allocator.next(rows);
      rstd1 = allocator.next(rows);
      qkv = allocator.next(3 * width);
      this.kept = allocator.next(kept);
      attended = allocator.next(width);
      middle = allocator.next(width);
      norm2 = allocator.next(width);
      mean2 = allocator.next(rows);
      rstd2 = allocator.next(rows);
      up = allocator.next(inner);
      hidden = allocator.next(inner);
    }
  }
}
