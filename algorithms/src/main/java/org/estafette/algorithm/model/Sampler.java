package org.estafette.algorithm.model;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.random.CounterRandom;

/**
 * Draws continuations of many texts at once.
 *
 * <p>Each answer's seed decides its tokens, in both engines alike. Another processor or batch
 * rounds differently, which now and then changes a token and the rest of that answer.
 */
@FunctionalInterface
public interface Sampler {
  /**
   * One continuation to draw.
   *
   * @param prompt at least one token
   * @param most new tokens, including the stop token
   * @param avoided a token with which it must not begin, or {@link #NONE}. Its log-probabilities
   *     stay the model's own
   */
  record Draw(int[] prompt, int most, long seed, int avoided) {
    public static final int NONE = -1;

    public Draw(int[] prompt, int most, long seed) {
      this(prompt, most, seed, NONE);
    }

    /**
     * The number in [0, 1) that chooses a new token: the first token, in the order of the
     * vocabulary, whose cumulative probability exceeds it.
     */
    public double uniform(int index) {
      return (CounterRandom.bits(seed, index) >>> 11) * 0x1p-53;
    }
  }

  /** Hears of each answer once, as soon as it has finished. */
  @FunctionalInterface
  interface Listener {
    /**
     * Runs in the caller's thread while the other answers wait, so it should hand slow work on. It
     * must not use the model. An exception ends the sampling.
     *
     * @param index of the answer's draw
     */
    void finished(int index, Completion answer);
  }

  /**
   * Gives the listener a continuation for each draw, in the order in which they finish. Neighbours
   * with the same prompt read it once.
   *
   * @param draws none of which reaches beyond the model's context
   */
  void sample(List<Draw> draws, double temperature, Set<Integer> stops, Listener listener);

  /** A continuation for each draw, in the order of the draws. */
  default List<Completion> sample(List<Draw> draws, double temperature, Set<Integer> stops) {
    Completion[] answers = new Completion[draws.size()];
    sample(draws, temperature, stops, (index, answer) -> answers[index] = answer);
    return List.of(answers);
  }

  /** Draws at most so many answers at once, which bounds the KV cache. */
  default Sampler inBatchesOf(int most) {
    return (draws, temperature, stops, listener) -> {
      for (int next = 0; next < draws.size(); next += most) {
        int first = next;
        sample(
            draws.subList(first, Math.min(draws.size(), first + most)),
            temperature,
            stops,
            (index, answer) -> listener.finished(first + index, answer));
      }
    };
  }

  /** What {@link TextGenerator#complete} returns, drawn at a temperature of 0. */
  default List<int[]> likeliest(List<TextGenerator.Prompt> prompts, Set<Integer> stops) {
    List<Draw> draws = prompts.stream().map(p -> new Draw(p.tokens(), p.most(), 0)).toList();
    return sample(draws, 0, stops).stream()
        .map(c -> c.ended() ? Arrays.copyOf(c.tokens(), c.tokens().length - 1) : c.tokens())
        .toList();
  }
}
