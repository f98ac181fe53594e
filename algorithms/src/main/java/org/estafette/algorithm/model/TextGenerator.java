package org.estafette.algorithm.model;

import java.util.Set;
import java.util.function.IntConsumer;

/** Continues texts with a language model, wherever that is computed. */
@FunctionalInterface
public interface TextGenerator {
  /**
   * Continues a text until it has {@code maxTokens} new tokens, or the model chooses one of {@code
   * stops}. If the text outgrows the model's context, the model sees its latest tokens, at least
   * seven eighths of the context.
   *
   * @param prompt the text; must not be empty
   * @param out receives each new token, but none of {@code stops}
   * @return the new tokens
   */
  int[] generate(
      int[] prompt, int maxTokens, Sampling sampling, Set<Integer> stops, IntConsumer out);
}
