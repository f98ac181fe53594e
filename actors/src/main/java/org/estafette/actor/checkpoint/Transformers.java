package org.estafette.actor.checkpoint;

import java.util.function.UnaryOperator;

/**
 * Tensor names with which Python's {@code GPT2LMHeadModel.from_pretrained} can load a checkpoint.
 */
public final class Transformers {
  private Transformers() {}

  /**
   * Maps tensor names. The layout uses GPT-2's own ({@code wte.weight}, {@code
   * h.0.attn.c_attn.weight} …); transformers expects all except the head's below {@code
   * transformer.}, and rejects a file that mixes both forms.
   */
  public static UnaryOperator<String> gpt2Names() {
    return name -> name.startsWith("lm_head.") ? name : "transformer." + name;
  }

  /**
   * Maps tensor names of any model that transformers knows. Names of the Llama family are
   * unchanged; all others are treated as GPT-2's.
   */
  public static UnaryOperator<String> names() {
    return name -> name.startsWith("model.") ? name : gpt2Names().apply(name);
  }
}
