package org.estafette.algorithm.model.llama;

import org.estafette.algorithm.model.PassShape;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * The activations of a pass, as slices of one allocation. R is the number of rows (tokens of all
 * sequences in the pass), C the width, I the inner width, V the vocabulary size.
 */
final class LlamaActivations {
  /**
   * Limits the logits in memory to 128 MiB; with a large vocabulary they are computed in chunks.
   */
  private static final int MAX_LOGITS = 1 << 25;

  /** R ints. */
  final DeviceVector inputs;

  /** R ints. */
  final DeviceVector targets;

  final RotationTables angles;

  final Block[] blocks;

  /** R×C: the input of the last norm. */
  final DeviceVector residual;

  /** R×C. */
  final DeviceVector norm;

  final DeviceVector normRstd;

  /** Rows whose logits are computed at once. */
  final int outputRows;

  /** outputRows×V. */
  final DeviceVector logits;

  /** {@link #norm}, {@link #targets} and {@link #branch}, in chunks of outputRows. */
  final Output[] outputs;

  /** R×C: a branch before it joins the residual; in the backward pass the gradient of one. */
  final DeviceVector branch;

  /** R×C: gradient of the residual stream. */
  final DeviceVector dResidual;

  /** R×C: gradient of a branch before the norm after it, if there is one. */
  final DeviceVector dBranch;

  /** R × width of all heads. */
  final DeviceVector dAttended;

  /** R × queries, keys and values. */
  final DeviceVector dQkv;

  /** R×I. */
  final DeviceVector dHidden;

  final DeviceVector scratch;

  /** One chunk of rows for the output layer. */
  record Output(DeviceVector norm, DeviceVector targets, DeviceVector dNorm) {}

  /**
   * @param largest the largest pass
   * @param recompute whether all blocks share their activations, which are computed again for the
   *     gradient
   */
  LlamaActivations(
      Device device,
      LlamaConfig config,
      PassShape largest,
      boolean recompute,
      SliceAllocator allocator) {
    int rows = largest.rows();
    long width = (long) rows * config.width();
    LlamaConfig.Attention attention = config.attention();
    AttentionShape shape = largest.block(0);
    inputs = allocator.next(rows);
    targets = allocator.next(rows);
    angles = new RotationTables(config, largest.tokens(), allocator);
    blocks = new Block[config.layers()];
    DeviceVector firstIn = allocator.next(width);
    SliceAllocator shared = allocator.duplicate();
    for (int l = 0; l < blocks.length; l++) {
      DeviceVector in = l == 0 ? firstIn : allocator.next(width);
      SliceAllocator memory = recompute && l > 0 ? shared.duplicate() : allocator;
      blocks[l] = new Block(memory, config, rows, device.attentionKept(shape), in);
    }
    residual = allocator.next(width);
    norm = allocator.next(width);
    normRstd = allocator.next(rows);
    outputRows = Math.clamp(MAX_LOGITS / config.vocabulary(), 1, rows);
    logits = allocator.next((long) outputRows * config.vocabulary());
    branch = allocator.next(width);
    outputs = new Output[(rows + outputRows - 1) / outputRows];
    for (int i = 0; i < outputs.length; i++) {
      long from = (long) i * outputRows;
      int count = (int) Math.min(outputRows, rows - from);
      long at = from * config.width();
      long size = (long) count * config.width();
      outputs[i] =
          new Output(norm.slice(at, size), targets.slice(from, count), branch.slice(at, size));
    }
    dResidual = allocator.next(width);
    dBranch = allocator.next(config.variant().norms().after() ? width : 0);
    dAttended = allocator.next((long) rows * attention.width());
    dQkv = allocator.next((long) rows * attention.inputWidth());
    dHidden = allocator.next((long) rows * config.inner());
    scratch = allocator.next(device.attentionScratch(shape));
  }

  /**
   * What the norm after a branch keeps for its gradient; empty if there is no such norm.
   *
   * @param in R×C
   */
  record PostNorm(DeviceVector in, DeviceVector rstd) {}

  /** What one transformer block keeps for its gradient. */
  static final class Block {
    /** R×C: the input of the block. */
    final DeviceVector in;

    /** R×C: the input of attention, which is {@link #in} if there is no norm before it. */
    final DeviceVector norm1;

    final DeviceVector rstd1;

    /** R × queries, keys and values. */
    final DeviceVector qkv;

    /** Queries and keys before their norms, if there are any. */
    final DeviceVector queries;

    final DeviceVector keys;
    final DeviceVector queryRstd;
    final DeviceVector keyRstd;
    final DeviceVector kept;

    /** R × width of all heads. */
    final DeviceVector attended;

    /** R×C: the residual stream after attention. */
    final DeviceVector middle;

    /** R×C: the input of the network, which is {@link #middle} if there is no norm before it. */
    final DeviceVector norm2;

    final DeviceVector rstd2;

    /** R×2I: the input of the gated unit, later overwritten by its derivatives. */
    final DeviceVector gates;

    /** R×I: the output of the gated unit. */
    final DeviceVector hidden;

    final PostNorm post1;
    final PostNorm post2;

    private Block(
        SliceAllocator allocator, LlamaConfig config, int rows, long kept, DeviceVector in) {
      long width = (long) rows * config.width();
      this.in = in;
      LlamaConfig.Attention a = config.attention();
      long normed = a.normed() ? rows : 0;
      boolean before = config.variant().norms().before();
      long after = config.variant().norms().after() ? rows : 0;
      norm1 = before ? allocator.next(width) : in;
      rstd1 = allocator.next(rows);
      qkv = allocator.next((long) rows * a.inputWidth());
      queries = allocator.next(normed * a.width());
      keys = allocator.next(normed * a.keyWidth());
      queryRstd = allocator.next(normed * a.heads());
      keyRstd = allocator.next(normed * a.keyHeads());
      this.kept = allocator.next(kept);
      attended = allocator.next((long) rows * a.width());
      middle = allocator.next(width);
      norm2 = before ? allocator.next(width) : middle;
      rstd2 = allocator.next(rows);
      gates = allocator.next(2L * rows * config.inner());
      hidden = allocator.next((long) rows * config.inner());
      post1 = new PostNorm(allocator.next(after * config.width()), allocator.next(after));
      post2 = new PostNorm(allocator.next(after * config.width()), allocator.next(after));
    }
  }
}
