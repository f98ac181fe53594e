package org.estafette.algorithm.model;

import org.estafette.algorithm.model.FrozenProducts.Matrices;

/** The layers of a GPT, made in the order of the forward pass. */
final class GptLayers {
  final Embedding tokenTable;
  final Embedding positionTable;
  final boolean trainsTables;
  final Block[] blocks;
  final Norm norm;
  final Linear output;

  /** A layer norm. */
  record Norm(Weight gamma, Weight beta) {
    Norm(DecoderWeights weights, String name) {
      this(weights.vector(name + ".weight"), weights.vector(name + ".bias"));
    }
  }

  GptLayers(GptConfig config, DecoderWeights weights) {
    tokenTable = weights.embedding("wte.weight", config.width());
    positionTable = weights.embedding("wpe.weight", config.width());
    trainsTables = weights.trainsAny();
    blocks = new Block[config.layers()];
    for (int l = 0; l < blocks.length; l++) {
      blocks[l] = new Block(config, weights, "h." + l + ".");
    }
    norm = new Norm(weights, "ln_f");
    String head = config.tied() ? "wte.weight" : "lm_head.weight";
    output = weights.output(head, config.vocabulary(), config.width());
  }

  /** One transformer block. */
  static final class Block {
    /** Whether the backward pass has to go below the attention's first product. */
    final boolean trainsBeforeAttention;

    /** The same for the network's first product. */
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
