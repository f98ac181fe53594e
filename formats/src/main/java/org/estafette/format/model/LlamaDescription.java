package org.estafette.format.model;

import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LlamaVariant;
import org.estafette.algorithm.model.llama.LlamaVariant.Gate;
import org.estafette.algorithm.model.llama.LlamaVariant.Norms;
import org.estafette.algorithm.model.llama.LlamaVariant.Scales;
import org.estafette.algorithm.model.llama.Rotation;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Family} can say about its models. It begins as a Llama without biases, with the
 * sizes of config.json. {@link LlamaConfig} and {@link LlamaVariant} explain the fields.
 */
final class LlamaDescription {
  static final String SLIDING = "sliding_attention";
  static final String FULL = "full_attention";

  private static final String LAYER_TYPES = "layer_types";

  final int width;
  final int layers;
  final int headWidth;

  boolean attentionBias;
  boolean outBias;
  boolean innerBias;
  boolean normedHeads;
  boolean acrossHeads;
  Norms norms = Norms.BEFORE;
  boolean zeroCentered;
  boolean fused;
  double rotatedShare = 1;
  Scales scales = Scales.NONE;

  /** The key that names the function of the gate. */
  String activationKey = "hidden_act";

  List<Integer> windows;

  /** The rotation of each block; null for {@link #usualRotation} in all. */
  @Nullable IntFunction<Rotation> rotations;

  private final ConfigJson c;
  private final int heads;

  LlamaDescription(ConfigJson c) {
    this.c = c;
    width = c.positiveInt("hidden_size", 4096);
    layers = c.positiveInt("num_hidden_layers", 32);
    heads = c.positiveInt("num_attention_heads", 32);
    headWidth = c.positiveInt("head_dim", Math.max(1, width / heads));
    windows = Collections.nCopies(layers, LlamaConfig.ALL);
    if (!List.of(FULL, SLIDING).containsAll(c.strings(LAYER_TYPES))) {
      throw c.unsupported(LAYER_TYPES, FULL + " or " + SLIDING + " for each layer");
    }
  }

  /** Gives all four matrices of attention biases if {@code attention_bias} is set. */
  void readAttentionBias() {
    attentionBias = c.flag("attention_bias", false);
    outBias = attentionBias;
  }

  /** The blocks that {@code layer_types} calls sliding or, without that key, the usual ones. */
  IntPredicate sliding(IntPredicate usual) {
    List<String> types = c.strings(LAYER_TYPES);
    if (types.isEmpty()) {
      return usual;
    }
    if (types.size() != layers) {
      throw c.unsupported(LAYER_TYPES, "one for each of num_hidden_layers=" + layers);
    }
    return layer -> types.get(layer).equals(SLIDING);
  }

  /** Gives the {@link #sliding} blocks the {@code sliding_window}, if there is one. */
  void readWindows(IntPredicate usual) {
    int window = c.positiveInt("sliding_window", LlamaConfig.ALL);
    if (window != LlamaConfig.ALL) {
      IntPredicate sliding = sliding(usual);
      windows = perBlock(layer -> sliding.test(layer) ? window : LlamaConfig.ALL);
    }
  }

  Rotation usualRotation() {
    return RotationReader.of(c).read("rope_theta", headWidth);
  }

  LlamaConfig config() {
    String activation = c.oneOf(activationKey, "silu", "swish", "gelu_pytorch_tanh", "gelu_new");
    Gate gate = activation.startsWith("gelu") ? Gate.GELU : Gate.SILU;
    int keyHeads = c.positiveInt("num_key_value_heads", heads);
    return new LlamaConfig(
        c.positiveInt("vocab_size", 32000),
        width,
        c.positiveInt("intermediate_size", 11008),
        new LlamaConfig.Attention(heads, keyHeads, headWidth, attentionBias, outBias, normedHeads),
        windows,
        rotations == null ? Collections.nCopies(layers, usualRotation()) : perBlock(rotations),
        c.number("rms_norm_eps", 1e-6),
        innerBias,
        c.flag("tie_word_embeddings", false),
        new LlamaVariant(norms, zeroCentered, acrossHeads, gate, fused, rotatedShare, scales));
  }

  private <T> List<T> perBlock(IntFunction<T> value) {
    return IntStream.range(0, layers).mapToObj(value).toList();
  }
}
