package org.estafette.algorithm.reward;

import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.model.Completion;

/**
 * The answers to one problem.
 *
 * @param rewards of each answer: finite, or NaN for one that has none
 */
public record Group(int[] prompt, List<Completion> answers, double[] rewards) {
  /** The tokens of all answers. */
  public int answerTokens() {
    return answers.stream().mapToInt(answer -> answer.tokens().length).sum();
  }

  /** Whether some answer is better than another. */
  public boolean rewardsDiffer() {
    double[] known = knownRewards();
    return Arrays.stream(known).anyMatch(reward -> reward != known[0]);
  }

  double[] knownRewards() {
    return Arrays.stream(rewards).filter(reward -> !Double.isNaN(reward)).toArray();
  }
}
