package org.estafette.algorithm.model.llama;

import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.PassShape;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * The activations of a pass, as slices of one allocation. R is the number of rows (tokens of all
 * sequences in the pass), C the width, I the inner width. A block has memory of its own only for
 * what its gradient needs; for the rest, all blocks use the same.
 */
final class LlamaActivations {
  final RotationTables angles;

  /** The angles of each row of a pack. */
  final DeviceVector rowAngles;

  /** As {@link LlamaLayers#blocks}. */
  final Block[] blocks;

  /** R × width of all heads: the selected rows of the last attention, later their gradient. */
  final DeviceVector selected;

  /** R×C: the input of the last norm; before and after that, room for selected rows. */
  final DeviceVector residual;

  final DeviceVector normRstd;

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

  private final LlamaConfig config;
  private final SliceAllocator allocator;
  private final long rows;

  /**
   * @param gradients whether there is a backward pass
   */
  LlamaActivations(
      Device device,
      LlamaConfig config,
      LlamaLayers layers,
      PassShape largest,
      boolean gradients,
      Keeping keeping,
      SliceAllocator allocator) {
    this.config = config;
    this.allocator = allocator;
    this.rows = largest.rows();
    LlamaConfig.Attention attention = config.attention();
    LayerRange range = layers.range;
    angles = new RotationTables(config, range, largest.tokens(), allocator);
    rowAngles = allocator.shared("rowAngles", rows * angles.width);
    blocks = new Block[config.layers()];
    for (int l = range.first(); l < range.end(); l++) {
      // The backward pass begins with the last block, whose activations are still there.
      Keeping own = l == blocks.length - 1 && keeping != Keeping.ALL ? Keeping.NOTHING : keeping;
      blocks[l] = new Block(layers.blocks[l], own, device.attentionKept(largest.attention(l)));
    }
    long last = layers.output == null ? 0 : rows;
    selected = allocator.next(last * attention.width());
    residual = allocator.next(last * config.width());
    normRstd = allocator.next(last);
    long back = gradients ? rows : 0;
    dResidual = allocator.shared("dResidual", back * config.width());
    dBranch =
        allocator.shared("dBranch", config.variant().norms().after() ? back * config.width() : 0);
    dAttended = allocator.shared("dAttended", back * attention.width());
    dQkv = allocator.shared("dQkv", back * attention.inputWidth());
    // The gated unit's output is used up before its gradient is written.
    dHidden = allocator.shared("hidden", rows * config.inner());
    long most = 0;
    for (int l = range.first(); gradients && l < range.end(); l++) {
      most = Math.max(most, device.attentionScratch(largest.attention(l)));
    }
    scratch = allocator.shared("scratch", most);
  }

  /**
   * What the norm after a branch keeps for its gradient; empty if there is no such norm.
   *
   * @param in R×C
   */
  record PostNorm(DeviceVector in, DeviceVector rstd) {}

  /**
   * What the norm of queries or keys keeps for its gradient; empty if there is no such norm.
   *
   * @param count the norms in a row
   * @param width the elements that each spans
   */
  record HeadNorm(DeviceVector in, DeviceVector rstd, int count, int width) {}

  /** One transformer block. The outputs of its norms are made again where they are needed. */
  final class Block {
    /** R×C: the input of the block. */
    final DeviceVector in;

    final DeviceVector rstd1;

    /** R × queries, keys and values. */
    final DeviceVector qkv;

    final HeadNorm queries;
    final HeadNorm keys;
    final DeviceVector kept;

    /** R × width of all heads. */
    final DeviceVector attended;

    /** R×C: the residual stream after attention. */
    final DeviceVector middle;

    final DeviceVector rstd2;

    /** R×2I: the input of the gated unit, later overwritten by its derivatives. */
    final DeviceVector gates;

    /** R×I: the output of the gated unit. */
    final DeviceVector hidden;

    final PostNorm post1;
    final PostNorm post2;

    /** The results in bfloat16, each empty unless the block keeps its {@link Keeping#PRODUCTS}. */
    final DeviceVector savedQkv;

    final DeviceVector savedAttended;
    final DeviceVector savedOut;
    final DeviceVector savedGates;
    final DeviceVector savedDown;

    private Block(LlamaLayers.Block layers, Keeping keeping, long attentionKept) {
      LlamaConfig.Attention a = config.attention();
      long width = rows * config.width();

      long after = config.variant().norms().after() ? rows : 0;
      boolean own = layers.isReached && keeping == Keeping.ALL;
      long narrow = layers.isReached && keeping == Keeping.PRODUCTS ? rows : 0;
      in = allocator.ownOrShared(layers.isReached, "in", width);
      rstd1 = allocator.ownOrShared(own, "rstd1", rows);
      qkv = allocator.ownOrShared(own, "qkv", rows * a.inputWidth());
      queries = headNorm(own, "queries", a.heads(), config.queryNormWidth());
      keys = headNorm(own, "keys", a.keyHeads(), config.keyNormWidth());
      kept = allocator.ownOrShared(own || narrow > 0, "kept", attentionKept);
      attended = allocator.ownOrShared(own, "attended", rows * a.width());
      middle = allocator.ownOrShared(own, "middle", width);
      rstd2 = allocator.ownOrShared(own, "rstd2", rows);
      gates = allocator.ownOrShared(own, "gates", 2 * rows * config.inner());
      hidden =
          allocator.ownOrShared(own && layers.down.isTrained(), "hidden", rows * config.inner());
      post1 = postNorm(own, "post1", after);
      post2 = postNorm(own, "post2", after);
      savedQkv = halves(narrow * a.inputWidth());
      savedAttended = halves(narrow * a.width());
      savedOut = halves(narrow * config.width());
      savedGates = halves(2 * narrow * config.inner());
      savedDown = halves(Math.min(narrow, after) * config.width());
    }

    private DeviceVector halves(long count) {
      return allocator.next(Math.ceilDiv(count, 2));
    }

    private HeadNorm headNorm(boolean own, String name, int heads, int span) {
      long normed = config.attention().normed() ? rows : 0;
      int width = heads * config.attention().headWidth();
      DeviceVector input = allocator.ownOrShared(own, name, normed * width);
      DeviceVector rstd = allocator.ownOrShared(own, name + " rstd", normed * heads);
      return new HeadNorm(input, rstd, width / span, span);
    }

    private PostNorm postNorm(boolean own, String name, long count) {
      return new PostNorm(
          allocator.ownOrShared(own, name, count * config.width()),
          allocator.ownOrShared(own, name + " rstd", count));
    }
  }
}
