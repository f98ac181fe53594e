package org.estafette.algorithm.model;

import java.util.Arrays;

/**
 * A continuation that was drawn from a model.
 *
 * @param tokens the last is the stop token if it has ended
 * @param logProbabilities of each token at the temperature of the draw, over the whole vocabulary
 * @param ended false if it was cut off
 */
public record Completion(int[] tokens, float[] logProbabilities, boolean ended) {
  /** Its first tokens, which may be none. */
  public Completion first(int count) {
    return new Completion(
        Arrays.copyOf(tokens, count), Arrays.copyOf(logProbabilities, count), false);
  }

  public Completion followedBy(Completion rest) {
    Completion all = first(tokens.length + rest.tokens.length);
    System.arraycopy(rest.tokens, 0, all.tokens, tokens.length, rest.tokens.length);
    System.arraycopy(
        rest.logProbabilities, 0, all.logProbabilities, tokens.length, rest.tokens.length);
    return new Completion(all.tokens, all.logProbabilities, rest.ended);
  }
}
