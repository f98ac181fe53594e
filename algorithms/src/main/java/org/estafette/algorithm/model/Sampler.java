package org.estafette.algorithm.model;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.random.CounterRandom;

/** Draws continuations of many texts at once. */
@FunctionalInterface
public interface Sampler {
  /**
   * One continuation to draw.
   *
   * @param prompt at least one token
   * @param most new tokens, including the stop token
   */
  record Draw(int[] prompt, int most, long seed) {
    /**
     * The number in [0, 1) that chooses a new token: the first token, in the order of the
     * vocabulary, whose cumulative probability exceeds it.
     */
    public double uniform(int index) {
      return (CounterRandom.bits(seed, index) >>> 11) * 0x1p-53;
    }
  }

  /**
   * A continuation for each draw. Neighbours with the same prompt read it once.
   *
   * @param draws none of which reaches beyond the model's context
   */
  List<Completion> sample(List<Draw> draws, double temperature, Set<Integer> stops);

  /** What {@link TextGenerator#complete} returns, drawn at a temperature of 0. */
  default List<int[]> likeliest(List<TextGenerator.Prompt> prompts, Set<Integer> stops) {
    List<Draw> draws = prompts.stream().map(p -> new Draw(p.tokens(), p.most(), 0)).toList();
    return sample(draws, 0, stops).stream()
        .map(c -> c.ended() ? Arrays.copyOf(c.tokens(), c.tokens().length - 1) : c.tokens())
        .toList();
  }
}
