package org.estafette.algorithm.model.llama;

import org.estafette.algorithm.model.PassShape;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a pass writes: one piece of memory, cut once. R rows (tokens of all sequences of
 * a pass), C the width, I the inner width, V the vocabulary.
 */
final class LlamaActivations {
  /** Elements of the logits that are there at once, 128 MiB: large vocabularies have more. */
  private static final int LOGITS = 1 << 25;

  /** R ints. */
  final DeviceVector inputs;

  /** R ints. */
  final DeviceVector targets;

  /** For each position the cosines and sines of a head's rotation. */
  final DeviceVector angles;

  final Block[] blocks;

  /** R×C: what enters the last norm. */
  final DeviceVector residual;

  /** R×C. */
  final DeviceVector norm;

  final DeviceVector normRstd;

  /** Rows whose logits are there at once. */
  final int outputRows;

  /** outputRows×V. */
  final DeviceVector logits;

  /** {@link #norm}, {@link #targets} and {@link #branch}, cut into outputRows each. */
  final Output[] outputs;

  /** R×C: a branch before it joins the residual; in the backward pass the gradient of one. */
  final DeviceVector branch;

  /** R×C: gradient of the residual stream. */
  final DeviceVector dResidual;

  /** R × width of all heads. */
  final DeviceVector dAttended;

  /** R × queries, keys and values. */
  final DeviceVector dQkv;

  /** R×I. */
  final DeviceVector dHidden;

  final DeviceVector scratch;

  /** Some rows in front of the output. */
  record Output(DeviceVector norm, DeviceVector targets, DeviceVector dNorm) {}

  /**
   * Cuts them.
   *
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
    angles = allocator.next((long) largest.tokens() * attention.headWidth());
    blocks = new Block[config.layers()];
    for (int l = 0; l < blocks.length; l++) {
      blocks[l] = new Block(allocator, config, rows, device.attentionKept(shape), first(recompute));
    }
    residual = allocator.next(width);
    norm = allocator.next(width);
    normRstd = allocator.next(rows);
    outputRows = Math.clamp(LOGITS / config.vocabulary(), 1, rows);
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
    dAttended = allocator.next((long) rows * attention.width());
    dQkv = allocator.next((long) rows * attention.inputWidth());
    dHidden = allocator.next((long) rows * config.inner());
    scratch = allocator.next(device.attentionScratch(shape));
  }

  private @Nullable Block first(boolean recompute) {
    return recompute ? blocks[0] : null;
  }

  /** What one transformer block keeps for its gradient. */
  static final class Block {
    /** R×C: what enters the block. */
    final DeviceVector in;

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

    /** R×C: what enters the second norm. */
    final DeviceVector middle;

    final DeviceVector norm2;
    final DeviceVector rstd2;

    /** R×2I: what enters the SwiGLU, and behind it its derivatives. */
    final DeviceVector gates;

    /** R×I, behind the SwiGLU. */
    final DeviceVector hidden;

    /**
     * @param shared the block whose activations this one uses, too, except for {@link #in}; null if
     *     it has its own
     */
    private Block(
        SliceAllocator allocator, LlamaConfig config, int rows, long kept, @Nullable Block shared) {
      long width = (long) rows * config.width();
      in = allocator.next(width);
      if (shared != null) {
        norm1 = shared.norm1;
        rstd1 = shared.rstd1;
        qkv = shared.qkv;
        queries = shared.queries;
        keys = shared.keys;
        queryRstd = shared.queryRstd;
        keyRstd = shared.keyRstd;
        this.kept = shared.kept;
        attended = shared.attended;
        middle = shared.middle;
        norm2 = shared.norm2;
        rstd2 = shared.rstd2;
        gates = shared.gates;
        hidden = shared.hidden;
        return;
      }
      LlamaConfig.Attention a = config.attention();
      long normed = a.normed() ? rows : 0;
      norm1 = allocator.next(width);
      rstd1 = allocator.next(rows);
      qkv = allocator.next((long) rows * a.inputWidth());
      queries = allocator.next(normed * a.width());
      keys = allocator.next(normed * a.keyWidth());
      queryRstd = allocator.next(normed * a.heads());
      keyRstd = allocator.next(normed * a.keyHeads());
      this.kept = allocator.next(kept);
      attended = allocator.next((long) rows * a.width());
      middle = allocator.next(width);
      norm2 = allocator.next(width);
      rstd2 = allocator.next(rows);
      gates = allocator.next(2L * rows * config.inner());
      hidden = allocator.next((long) rows * config.inner());
    }
  }
}
