package org.estafette.algorithm.model;

import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * The activations of a GPT pass, as slices of one allocation. R is the number of rows (tokens of
 * all sequences in the pass), C the width, V the vocabulary size.
 */
final class GptActivations {
  /** R ints. */
  final DeviceVector inputs;

  /** R ints. */
  final DeviceVector targets;

  final Block[] blocks;

  /** R×C: the input of the last layer norm. */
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
    DeviceVector firstIn = allocator.next(width);
    SliceAllocator shared = allocator.duplicate();
    for (int l = 0; l < blocks.length; l++) {
      DeviceVector in = l == 0 ? firstIn : allocator.next(width);
      SliceAllocator memory = recompute && l > 0 ? shared.duplicate() : allocator;
      blocks[l] = new Block(memory, rows, width, inner, device.attentionKept(shape), in);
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
    /** R×C: the input of the block. */
    final DeviceVector in;

    final DeviceVector norm1;
    final DeviceVector mean1;
    final DeviceVector rstd1;

    /** R×3C. */
    final DeviceVector qkv;

    final DeviceVector kept;

    /** R×C. */
    final DeviceVector attended;

    /** R×C: the input of the second layer norm. */
    final DeviceVector middle;

    final DeviceVector norm2;
    final DeviceVector mean2;
    final DeviceVector rstd2;

    /** R×I: the input of the GELU, later overwritten by its derivative. */
    final DeviceVector up;

    /** R×I: the output of the GELU. */
    final DeviceVector hidden;

    private Block(
        SliceAllocator allocator, int rows, long width, long inner, long kept, DeviceVector in) {
      this.in = in;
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
