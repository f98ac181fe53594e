package org.estafette.format.gguf;

import static java.util.Map.entry;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LlamaVariant.Gate;
import org.estafette.algorithm.model.llama.LlamaVariant.Norms;
import org.estafette.format.gguf.GgufWriter.Rows;
import org.estafette.format.model.GgufArchitecture;
import org.estafette.format.model.GgufArchitecture.Trait;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.TensorSpec;

/** Puts a model like Llama into llama.cpp's terms. */
final class LlamaConversion {
  private final LlamaConfig config;
  private final GgufArchitecture target;
  private final Contents out;

  private LlamaConversion(LlamaConfig config, GgufArchitecture target, Contents out) {
    this.config = config;
    this.target = target;
    this.out = out;
  }

  /**
   * @throws IllegalArgumentException if llama.cpp would not load it, or compute something else
   */
  static Contents of(
      ModelFolder folder, LlamaConfig config, GgufType type, Consumer<String> cautions) {
    GgufArchitecture target = folder.form().gguf();
    Contents out = new Contents(folder, target.name(), type, config.tied());
    LlamaConversion conversion = new LlamaConversion(config, target, out);
    conversion.check();
    conversion.putSizes();
    conversion.putContext(folder.form().positions(), cautions);
    new PositionMetadata(config, target, out).describe();
    conversion.addTensors();
    return out;
  }

  private void check() {
    LlamaConfig.Attention a = config.attention();
    if ((a.bias() || a.outBias() || config.innerBias()) && !target.has(Trait.BIASES)) {
      throw refusal(target, "has no biases", "attention_bias and mlp_bias to be false");
    }
    if (a.heads() * a.headWidth() != config.width() && !target.has(Trait.ANY_HEAD_WIDTH)) {
      throw refusal(
          target, "has no head_dim=" + a.headWidth(), "hidden_size divided by num_attention_heads");
    }
    Gate gate = target.has(Trait.GELU) ? Gate.GELU : Gate.SILU;
    if (config.variant().gate() != gate) {
      throw refusal(target, "has no " + config.variant().gate() + " activation", gate.name());
    }
  }

  /** Says what an architecture lacks. */
  static IllegalArgumentException refusal(GgufArchitecture target, String lack, String expected) {
    return new IllegalArgumentException(
        "llama.cpp's " + target.name() + " " + lack + " (expected " + expected + ")");
  }

  private void putSizes() {
    LlamaConfig.Attention a = config.attention();
    out.put("vocab_size", config.vocabulary());
    out.put("block_count", config.layers());
    out.put("embedding_length", config.width());
    out.put("feed_forward_length", config.inner());
    out.put("attention.head_count", a.heads());
    out.put("attention.head_count_kv", a.keyHeads());
    out.put("attention.key_length", a.headWidth());
    out.put("attention.value_length", a.headWidth());
    out.put("attention.layer_norm_rms_epsilon", config.epsilon());
    new TreeMap<>(target.keys()).forEach(out::put);
  }

  /** The context ends where llama.cpp would begin to compute something else. */
  private void putContext(int positions, Consumer<String> cautions) {
    int window = target.has(Trait.WINDOWS) ? LlamaConfig.ALL : Collections.min(config.windows());
    int context = Math.min(positions, Math.min(window, config.shortTexts()));
    out.put("context_length", context);
    if (context < positions) {
      cautions.accept(
          String.format(
              Locale.ROOT,
              "the file has a context of %,d tokens in place of %,d, since llama.cpp %s",
              context,
              positions,
              context == window
                  ? "has no sliding window for this family"
                  : "would rotate short texts like long ones in a larger context"));
    }
  }

  private void addTensors() {
    TensorNames names = names();
    for (TensorSpec tensor : config.layout().tensors()) {
      String name = names.of(tensor.name());
      out.add(name, tensor, change(name));
      if (name.equals(Contents.TABLE) && config.tied() && target.has(Trait.OWN_OUTPUT)) {
        out.add(Contents.OUTPUT, tensor, UnaryOperator.identity());
      }
    }
  }

  private TensorNames names() {
    boolean onlyBefore = config.variant().norms() == Norms.BEFORE;
    return new TensorNames(
        "model.layers.",
        Map.ofEntries(
            entry("model.embed_tokens", "token_embd"),
            entry("input_layernorm", "attn_norm"),
            entry("self_attn.q_proj", "attn_q"),
            entry("self_attn.k_proj", "attn_k"),
            entry("self_attn.v_proj", "attn_v"),
            entry("self_attn.qkv_proj", "attn_qkv"),
            entry("self_attn.q_norm", "attn_q_norm"),
            entry("self_attn.k_norm", "attn_k_norm"),
            entry("self_attn.o_proj", "attn_output"),
            entry("post_attention_layernorm", onlyBefore ? "ffn_norm" : "post_attention_norm"),
            entry("pre_feedforward_layernorm", "ffn_norm"),
            entry("mlp.gate_proj", "ffn_gate"),
            entry("mlp.up_proj", "ffn_up"),
            entry("mlp.gate_up_proj", "ffn_up"),
            entry("mlp.down_proj", "ffn_down"),
            entry("post_feedforward_layernorm", "post_ffw_norm"),
            entry("model.norm", "output_norm"),
            entry("lm_head", "output")));
  }

  private UnaryOperator<Rows> change(String name) {
    if (name.endsWith("_norm.weight")) {
      double factor = name.endsWith(".attn_q_norm.weight") ? target.queryFactor() : 1;
      return rows -> norm(rows, config.variant().zeroCentered() ? 1 : 0, factor);
    }
    if (target.has(Trait.ADJACENT_PAIRS) && name.matches(".*\\.attn_[qk]\\.\\w+")) {
      return name.endsWith(".bias")
          ? this::pairedBias
          : rows -> (row, into) -> rows.read(unpaired(row), into);
    }
    return UnaryOperator.identity();
  }

  private static Rows norm(Rows rows, int offset, double factor) {
    return (row, into) -> {
      rows.read(row, into);
      for (int i = 0; i < into.length; i++) {
        into[i] = (float) ((into[i] + offset) * factor);
      }
    };
  }

  private Rows pairedBias(Rows rows) {
    return (row, into) -> {
      float[] bias = new float[into.length];
      rows.read(row, bias);
      for (int i = 0; i < into.length; i++) {
        into[i] = bias[unpaired(i)];
      }
    };
  }

  /** Element 2j + s of a head in llama.cpp is element j of our half s. */
  private int unpaired(int output) {
    int head = config.attention().headWidth();
    int element = output % head;
    return output - element + element % 2 * (head / 2) + element / 2;
  }
}
