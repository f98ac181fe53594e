package org.estafette.algorithm.model.lora;

import java.util.List;

/**
 * Rows of the token table or the output matrix that are trained in full, and replace the model's.
 *
 * @param matrix its name in the model's layout
 * @param tokens distinct, in the order of the trained rows
 */
public record TokenRows(String matrix, List<Integer> tokens) {
  public TokenRows {
    tokens = List.copyOf(tokens);
  }

  /** The name of the trained tensor, as in Python's peft. Despite it, the values are no deltas. */
  public String name() {
    return matrix.replaceFirst("\\.weight$", "") + ".token_adapter.trainable_tokens_delta";
  }
}
