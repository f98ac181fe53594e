package org.estafette.format.model;

import java.util.function.UnaryOperator;

/** Tensor names with which Python's transformers can load a checkpoint. */
public final class Transformers {
  private Transformers() {}

  /**
   * Maps the tensor names of a layout to those that transformers expects. Names of the Llama family
   * and of the head are unchanged. All others are GPT-2's ({@code wte.weight}, {@code
   * h.0.attn.c_attn.weight} …) and get the prefix {@code transformer.}: {@code GPT2LMHeadModel}
   * rejects a file that mixes both forms.
   */
  public static UnaryOperator<String> names() {
    return name ->
        name.startsWith("model.") || name.startsWith("lm_head.") ? name : "transformer." + name;
  }
}
