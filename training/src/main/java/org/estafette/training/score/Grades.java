package org.estafette.training.score;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The rewards of some answers.
 *
 * @param total the weighted sum for each answer, which may be −∞; NaN for none
 * @param parts the marks of each score, by its name
 * @param failed the answers for which a score has failed; they have no total
 * @param failure the last cause, also of a failure that was overcome; empty if there was none
 */
public record Grades(double[] total, Map<String, double[]> parts, BitSet failed, String failure) {
  /**
   * Rewards for a mean that no failure raises: a failed answer gets 0, or the lowest if that is
   * less.
   */
  public double[] withFailures(double[] rewards) {
    double lowest =
        Arrays.stream(rewards)
            .filter(Double::isFinite)
            .map(each -> Math.min(0, each))
            .min()
            .orElse(Double.NaN);
    return IntStream.range(0, rewards.length)
        .mapToDouble(i -> failed.get(i) && Double.isNaN(rewards[i]) ? lowest : rewards[i])
        .toArray();
  }

  /** Whether no answer could be judged. */
  public boolean allFailed() {
    return failed.cardinality() == total.length;
  }
}
