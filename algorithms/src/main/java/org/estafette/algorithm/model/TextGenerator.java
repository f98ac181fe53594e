package org.estafette.algorithm.model;

import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

/** Continues texts with a language model, wherever that is computed. */
@FunctionalInterface
public interface TextGenerator {
  /**
   * A text to continue.
   *
   * @param tokens at least one
   * @param most new tokens, at least one
   */
  record Prompt(int[] tokens, int most) {}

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

  /**
   * Continues each text with its likeliest tokens, as {@link #generate} does, but in batches if the
   * model can. Neighbours share the work on a common beginning, so the prompts should be sorted.
   *
   * @param prompts none of which reaches beyond the model's context
   * @return the new tokens of each
   */
  default List<int[]> complete(List<Prompt> prompts, Set<Integer> stops) {
    return prompts.stream()
        .map(prompt -> generate(prompt.tokens(), prompt.most(), Sampling.greedy(), stops, _ -> {}))
        .toList();
  }
}
