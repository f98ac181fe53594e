package org.estafette.format.gguf;

import java.util.Collections;
import java.util.Locale;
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
record LlamaConversion(LlamaConfig config, GgufArchitecture target, Contents out) {

  /**
   * @param longContext whether the file gets the model's whole context in any case
   * @throws IllegalArgumentException if llama.cpp would not load it, or compute something else
   */
  static Contents of(
      ModelFolder folder,
      LlamaConfig config,
      GgufType type,
      boolean longContext,
      Consumer<String> cautions) {
    GgufArchitecture target = folder.form().gguf();
    Contents out = new Contents(folder, target.name(), type, config.tied());
    LlamaConversion conversion = new LlamaConversion(config, target, out);
    conversion.check();
    conversion.putSizes();
    conversion.putContext(folder.form().positions(), longContext, cautions);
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
  private void putContext(int positions, boolean longContext, Consumer<String> cautions) {
    int window = target.has(Trait.WINDOWS) ? LlamaConfig.ALL : Collections.min(config.windows());
    int context = Math.min(positions, Math.min(window, config.shortTexts()));
    out.put("context_length", longContext ? positions : context);
    if (context < positions) {
      cautions.accept(
          String.format(
              Locale.ROOT,
              longContext
                  ? "with a context above %1$,d tokens, llama.cpp %3$s"
                  : "the file has a context of %,d tokens in place of %,d, since llama.cpp"
                      + " %s; --long-context keeps the full context",
              context,
              positions,
              context == window
                  ? "has no sliding window for this family"
                  : "would apply long-context RoPE scaling to short texts in a larger context"));
    }
  }

  private void addTensors() {
    TensorNames names = TensorNames.llama(config.variant().norms() == Norms.BEFORE);
    for (TensorSpec tensor : config.layout().tensors()) {
      String name = names.of(tensor.name());
      out.add(name, tensor, change(name));
      if (name.equals(Contents.TABLE) && config.tied() && target.has(Trait.OWN_OUTPUT)) {
        out.add(Contents.OUTPUT, tensor, UnaryOperator.identity());
      }
    }
  }

  private UnaryOperator<Rows> change(String name) {
    if (name.endsWith("_norm.weight")) {
      double factor = name.endsWith(".attn_q_norm.weight") ? target.queryFactor() : 1;
      float offset = config.variant().zeroCentered() ? 1 : 0;
      return rows -> rows.map(x -> ((float) x + offset) * factor);
    }
    if (target.has(Trait.ADJACENT_PAIRS) && name.matches(".*\\.attn_[qk]\\.\\w+")) {
      return name.endsWith(".bias")
          ? rows -> rows.withColumns(this::unpaired)
          : rows -> rows.reordered(this::unpaired);
    }
    return UnaryOperator.identity();
  }

  /** Element 2j + s of a head in llama.cpp is element j of our half s. */
  private int unpaired(int output) {
    int head = config.attention().headWidth();
    int element = output % head;
    return output - element + element % 2 * (head / 2) + element / 2;
  }
}
