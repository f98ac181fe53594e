package org.estafette.algorithm.model;

import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * The activations of a GPT pass, as slices of one allocation. R is the number of rows (tokens of
 * all sequences in the pass), C the width, I the inner width. A block has memory of its own only
 * for what its gradient needs; for the rest, all blocks use the same.
 */
final class GptActivations {
  /** R ints: the position of each row in its sequence. */
  final DeviceVector positions;

  /** As {@link GptLayers#blocks}. */
  final Block[] blocks;

  /** R×C: the selected rows of the last attention, later their gradient. */
  final DeviceVector selected;

  /** R×C: the input of the last norm; before and after that, room for selected rows. */
  final DeviceVector residual;

  final Normed last;

  /** R×C: gradient of the residual stream. */
  final DeviceVector dResidual;

  /** R×3C. */
  final DeviceVector dQkv;

  /** R×I. */
  final DeviceVector dHidden;

  final DeviceVector scratch;

  /**
   * What a layer norm writes.
   *
   * @param out R×C
   */
  record Normed(DeviceVector out, DeviceVector mean, DeviceVector rstd) {}

  /**
   * @param norm R×C: for the output of the last norm
   * @param gradients whether there is a backward pass
   * @param recompute whether a block keeps only its input, and is computed again for the gradient
   */
  GptActivations(
      Device device,
      GptConfig config,
      GptLayers layers,
      PassShape largest,
      DeviceVector norm,
      boolean gradients,
      boolean recompute,
      SliceAllocator allocator) {
    AttentionShape shape = largest.attention(0);
    int rows = largest.rows();
    long width = (long) rows * config.width();
    long inner = (long) rows * config.inner();
    positions = allocator.next(rows);
    blocks = new Block[config.layers()];
    for (int l = layers.range.first(); l < layers.range.end(); l++) {
      blocks[l] =
          new Block(
              layers.blocks[l],
              recompute,
              allocator,
              rows,
              width,
              inner,
              device.attentionKept(shape));
    }
    selected = allocator.next(layers.output == null ? 0 : width);
    residual = allocator.next(selected.length());
    last = new Normed(norm, allocator.shared("mean", rows), allocator.shared("rstd", rows));
    dResidual = allocator.shared("dResidual", gradients ? width : 0);
    dQkv = allocator.shared("dQkv", gradients ? 3 * width : 0);
    // The GELU's output is used up before its gradient is written.
    dHidden = allocator.shared("hidden", inner);
    scratch = allocator.shared("scratch", gradients ? device.attentionScratch(shape) : 0);
  }

  static final class Block {
    /** R×C: the input of the block. */
    final DeviceVector in;

    final Normed norm1;

    /** R×3C. */
    final DeviceVector qkv;

    final DeviceVector kept;

    /** R×C. */
    final DeviceVector attended;

    /** R×C: the input of the second layer norm. */
    final DeviceVector middle;

    final Normed norm2;

    /** R×I: the input of the GELU, later overwritten by its derivative. */
    final DeviceVector up;

    /** R×I: the output of the GELU. */
    final DeviceVector hidden;

    private Block(
        GptLayers.Block layers,
        boolean recompute,
        SliceAllocator allocator,
        int rows,
        long width,
        long inner,
        long kept) {
      boolean own = layers.isReached && !recompute;
      in = allocator.ownOrShared(layers.isReached, "in", width);
      norm1 =
          new Normed(
              allocator.ownOrShared(own && layers.attention.isTrained(), "norm1", width),
              allocator.ownOrShared(own, "mean1", rows),
              allocator.ownOrShared(own, "rstd1", rows));
      qkv = allocator.ownOrShared(own, "qkv", 3 * width);
      this.kept = allocator.ownOrShared(own, "kept", kept);
      attended = allocator.ownOrShared(own, "attended", width);
      middle = allocator.ownOrShared(own, "middle", width);
      norm2 =
          new Normed(
              allocator.ownOrShared(own && layers.up.isTrained(), "norm2", width),
              allocator.ownOrShared(own, "mean2", rows),
              allocator.ownOrShared(own, "rstd2", rows));
      up = allocator.ownOrShared(own, "up", inner);
      hidden = allocator.ownOrShared(own && layers.down.isTrained(), "hidden", inner);
    }
  }
}
