package org.estafette.algorithm.model.llama;

import org.estafette.algorithm.model.DecoderWeights;
import org.estafette.algorithm.model.Embedding;
import org.estafette.algorithm.model.FrozenProducts.Matrices;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.Linear;
import org.estafette.algorithm.model.Weight;
import org.jspecify.annotations.Nullable;

/** The layers of a model like Llama, made in the order of the forward pass. */
final class LlamaLayers {
  final LayerRange range;

  /** Null unless the range begins with it. */
  final @Nullable Embedding table;

  final boolean trainsTable;

  /** By their numbers in the whole model; only those of the range are there. */
  final Block[] blocks;

  /** Both null unless the range ends with them. */
  final @Nullable Weight norm;

  final @Nullable Linear output;

  private final LlamaConfig config;
  private final DecoderWeights weights;

  LlamaLayers(LlamaConfig config, DecoderWeights weights) {
    this.config = config;
    this.weights = weights;
    range = weights.range();
    table = range.first() == 0 ? weights.embedding(LlamaNames.TABLE, config.width()) : null;
    trainsTable = weights.trainsAny();
    blocks = new Block[config.layers()];
    for (int l = range.first(); l < range.end(); l++) {
      blocks[l] = new Block(new LlamaNames(config, l));
    }
    boolean last = range.end() == blocks.length;
    norm = last ? factors(LlamaNames.NORM) : null;
    String head = config.tied() ? LlamaNames.TABLE : LlamaNames.HEAD;
    output = last ? weights.output(head, config.vocabulary(), config.width()) : null;
  }

  private Weight factors(String name) {
    return config.variant().zeroCentered() ? weights.vectorPlusOne(name) : weights.vector(name);
  }

  /** One transformer block. Biases and norms that the model does not have are null. */
  final class Block {
    /** Whether the backward pass has to go below the attention's first product. */
    final boolean trainsBeforeAttention;

    /** Whether the backward pass has to go below the feed-forward network's first product. */
    final boolean trainsBeforeNetwork;

    /** Whether the backward pass reaches this block. */
    final boolean isReached;

    /** The norms before attention and before the network. */
    final @Nullable Weight norm1;

    final @Nullable Weight norm2;

    /** The norms after them. */
    final @Nullable Weight postNorm1;

    final @Nullable Weight postNorm2;

    /** Queries, keys, values. */
    final Linear attention;

    final @Nullable Weight attentionBias;
    final @Nullable Weight queryNorm;
    final @Nullable Weight keyNorm;
    final Linear out;
    final @Nullable Weight outBias;

    /** The gate projection, then the up projection. */
    final Linear gates;

    final @Nullable Weight gatesBias;
    final Linear down;
    final @Nullable Weight downBias;

    private Block(LlamaNames n) {
      LlamaConfig.Attention a = config.attention();
      norm1 = norm(n.beforeAttention());
      trainsBeforeAttention = weights.trainsAny();
      attention = weights.linear(n.attention(), false);
      attentionBias = biases(a.bias(), n.attention());
      queryNorm = norm(n.queryNorm());
      keyNorm = norm(n.keyNorm());
      out = weights.linear(n.out(), false);
      outBias = biases(a.outBias(), n.out());
      postNorm1 = norm(n.afterAttention());
      norm2 = norm(n.beforeNetwork());
      trainsBeforeNetwork = weights.trainsAny();
      gates = weights.linear(n.gates(), false);
      gatesBias = biases(config.innerBias(), n.gates());
      down = weights.linear(n.down(), false);
      downBias = biases(config.innerBias(), n.down());
      postNorm2 = norm(n.afterNetwork());
      isReached = weights.trainsAny();
    }

    private @Nullable Weight biases(boolean present, Matrices matrices) {
      return present
          ? weights.vector(matrices.names().stream().map(LlamaNames::bias).toArray(String[]::new))
          : null;
    }

    private @Nullable Weight norm(@Nullable String name) {
      return name == null ? null : factors(name);
    }
  }
}
