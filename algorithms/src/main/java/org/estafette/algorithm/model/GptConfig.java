package org.estafette.algorithm.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;

/**
 * Sizes of a GPT-2-like language model.
 *
 * @param vocabulary vocabulary size; 256 for bytes
 * @param context context length, T
 * @param layers transformer blocks, L
 * @param heads attention heads of a block
 * @param width embedding width, C; a multiple of {@code heads}
 * @param inner hidden width of a block's feed-forward network, usually 4·width
 * @param tied whether the output uses the token table instead of a matrix of its own
 */
public record GptConfig(
    int vocabulary, int context, int layers, int heads, int width, int inner, boolean tied)
    implements DecoderConfig {
  /** Vocabulary of a model over bytes. */
  public static final int BYTES = 256;

  public GptConfig {
    Require.argument(
        vocabulary >= 1 && context >= 1 && layers >= 1 && heads >= 1 && width >= 1 && inner >= 1,
        "vocabulary=%d, context=%d, layers=%d, heads=%d, width=%d, inner=%d (expected all >="
            + " 1)",
        vocabulary,
        context,
        layers,
        heads,
        width,
        inner);
    Require.argument(
        width % heads == 0, "width=%d (expected a multiple of heads=%d)", width, heads);
  }

  /** With the usual inner width, 4·width. */
  public GptConfig(int vocabulary, int context, int layers, int heads, int width, boolean tied) {
    this(vocabulary, context, layers, heads, width, 4 * width, tied);
  }

  /** Elements of a head's query. */
  public int headWidth() {
    return width / heads;
  }

  /**
   * The tensors, in the names and orientations of the state dict of {@code GPT2LMHeadModel} in
   * Python's transformers, without the prefix {@code transformer.}: matrices of the blocks are [in,
   * out], tables [rows, width].
   */
  @Override
  public Layout layout() {
    Layout.Builder b = Layout.builder();
    b.add("wte.weight", vocabulary, width);
    b.add("wpe.weight", context, width);
    for (int l = 0; l < layers; l++) {
      String h = "h." + l + ".";
      b.add(h + "ln_1.weight", width).add(h + "ln_1.bias", width);
      b.add(h + "attn.c_attn.weight", width, 3 * width).hidden(3);
      b.add(h + "attn.c_attn.bias", 3 * width);
      b.add(h + "attn.c_proj.weight", width, width).hidden().add(h + "attn.c_proj.bias", width);
      b.add(h + "ln_2.weight", width).add(h + "ln_2.bias", width);
      b.add(h + "mlp.c_fc.weight", width, inner).hidden().add(h + "mlp.c_fc.bias", inner);
      b.add(h + "mlp.c_proj.weight", inner, width).hidden().add(h + "mlp.c_proj.bias", width);
    }
    b.add("ln_f.weight", width).add("ln_f.bias", width);
    if (!tied) {
      b.add("lm_head.weight", vocabulary, width);
    }
    return b.build();
  }

  @Override
  public AttentionShape attentionShape(int layer, int sequences, int tokens) {
    return new AttentionShape(sequences, tokens, heads, headWidth(), heads, Integer.MAX_VALUE);
  }

  @Override
  public Gpt create(Device device, TextLimits limits) {
    return new Gpt(device, this, limits);
  }

  /**
   * The content of {@code config.json} for {@code GPT2LMHeadModel} of Python's transformers:
   * pre-LayerNorm blocks, learned positions and GELU by tanh, without dropout.
   */
  public Map<String, Object> forTransformers() {
    Map<String, Object> config = new LinkedHashMap<>();
    config.put("model_type", "gpt2");
    config.put("architectures", List.of("GPT2LMHeadModel"));
    config.put("vocab_size", vocabulary);
    config.put("n_positions", context);
    config.put("n_ctx", context);
    config.put("n_embd", width);
    config.put("n_layer", layers);
    config.put("n_head", heads);
    config.put("n_inner", inner);
    config.put("activation_function", "gelu_new");
    config.put("layer_norm_epsilon", 1e-5);
    config.put("resid_pdrop", 0.0);
    config.put("embd_pdrop", 0.0);
    config.put("attn_pdrop", 0.0);
    config.put("scale_attn_weights", true);
    config.put("tie_word_embeddings", tied);
    // A model over bytes has no token that begins or ends a text.
    config.put("bos_token_id", null);
    config.put("eos_token_id", null);
    config.put("torch_dtype", "float32");
    return config;
  }
}
