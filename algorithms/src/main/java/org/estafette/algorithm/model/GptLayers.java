package org.estafette.algorithm.model;

import org.estafette.algorithm.model.FrozenProducts.Matrices;
import org.jspecify.annotations.Nullable;

/** The layers of a GPT, made in the order of the forward pass. */
final class GptLayers {
  final LayerRange range;

  /** Null unless the range begins with them. */
  final @Nullable Tables tables;

  final boolean trainsTables;

  /** By their numbers in the whole model; only those of the range are there. */
  final Block[] blocks;

  /** Both null unless the range ends with them. */
  final @Nullable Norm norm;

  final @Nullable Linear output;

  record Tables(Embedding tokens, Embedding positions) {
    Tables(DecoderWeights weights, int width) {
      this(weights.embedding("wte.weight", width), weights.embedding("wpe.weight", width));
    }
  }

  record Norm(Weight gamma, Weight beta) {
    Norm(DecoderWeights weights, String name) {
      this(weights.vector(name + ".weight"), weights.vector(name + ".bias"));
    }
  }

  GptLayers(GptConfig config, DecoderWeights weights) {
    range = weights.range();
    tables = range.first() == 0 ? new Tables(weights, config.width()) : null;
    trainsTables = weights.trainsAny();
    blocks = new Block[config.layers()];
    for (int l = range.first(); l < range.end(); l++) {
      blocks[l] = new Block(config, weights, "h." + l + ".");
    }
    boolean last = range.end() == blocks.length;
    norm = last ? new Norm(weights, "ln_f") : null;
    String head = config.tied() ? "wte.weight" : "lm_head.weight";
    output = last ? weights.output(head, config.vocabulary(), config.width()) : null;
  }

  static final class Block {
    /** Whether the backward pass has to go below the attention's first product. */
    final boolean trainsBeforeAttention;

    /** Whether the backward pass has to go below the feed-forward network's first product. */
    final boolean trainsBeforeNetwork;

    /** Whether the backward pass reaches this block. */
    final boolean isReached;

    final Norm norm1;
    final Linear attention;
    final Weight attentionBias;
    final Linear projection;
    final Weight projectionBias;
    final Norm norm2;
    final Linear up;
    final Weight upBias;
    final Linear down;
    final Weight downBias;

    private Block(GptConfig config, DecoderWeights weights, String prefix) {
      int c = config.width();
      int inner = config.inner();
      norm1 = new Norm(weights, prefix + "ln_1");
      trainsBeforeAttention = weights.trainsAny();
      attention = weights.linear(Matrices.of(prefix + "attn.c_attn.weight", 3 * c, c), true);
      attentionBias = weights.vector(prefix + "attn.c_attn.bias");
      projection = weights.linear(Matrices.of(prefix + "attn.c_proj.weight", c, c), true);
      projectionBias = weights.vector(prefix + "attn.c_proj.bias");
      norm2 = new Norm(weights, prefix + "ln_2");
      trainsBeforeNetwork = weights.trainsAny();
      up = weights.linear(Matrices.of(prefix + "mlp.c_fc.weight", inner, c), true);
      upBias = weights.vector(prefix + "mlp.c_fc.bias");
      down = weights.linear(Matrices.of(prefix + "mlp.c_proj.weight", c, inner), true);
      downBias = weights.vector(prefix + "mlp.c_proj.bias");
      isReached = weights.trainsAny();
    }
  }
}
