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
  public int answerTokens() {
    return answers.stream().mapToInt(answer -> answer.tokens().length).sum();
  }

  /** Whether some answer is better than another. */
  public boolean rewardsDiffer() {
    double[] known = knownRewards();
    return Arrays.stream(known).anyMatch(reward -> reward != known[0]);
  }

  /** The rewards minus their mean, in that unit; 0 for an answer without one. */
  double[] centred(double unit) {
    if (!rewardsDiffer()) {
      return new double[rewards.length]; // The mean of equal rewards may be rounded.
    }
    double mean = mean();
    return Arrays.stream(rewards)
        .map(reward -> Double.isNaN(reward) ? 0 : (reward - mean) / unit)
        .toArray();
  }

  /** The highest reward; NaN if there is none. */
  double best() {
    return Arrays.stream(knownRewards()).max().orElse(Double.NaN);
  }

  double mean() {
    double[] known = knownRewards();
    return Arrays.stream(known).sum() / known.length;
  }

  double deviation() {
    double[] known = knownRewards();
    double mean = mean();
    double squares = Arrays.stream(known).map(reward -> (reward - mean) * (reward - mean)).sum();
    return Math.sqrt(squares / (known.length - 1));
  }

  private double[] knownRewards() {
    return Arrays.stream(rewards).filter(reward -> !Double.isNaN(reward)).toArray();
  }
}
