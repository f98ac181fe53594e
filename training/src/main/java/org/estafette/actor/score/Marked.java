package org.estafette.actor.score;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.record.TaskScore;

/**
 * A model's answers, in the order of the data.
 *
 * @param marks of each: 1 for right and 0 for wrong, or a reward; NaN if none applies
 */
public record Marked(List<Answer> answers, double[] marks) {
  /** Standard deviations that hold 95 % of a normal distribution. */
  private static final double Z = 1.959964;

  /**
   * Their mean. A share has Wilson's interval, which is right near 0 and 1 too.
   *
   * @throws ConfigException if no answer has a mark
   */
  public TaskScore score() {
    double[] known = Arrays.stream(marks).filter(Double::isFinite).toArray();
    int n = known.length;
    if (n == 0) {
      throw new ConfigException(
          "--score: the function returned None for every answer (expected some numbers)");
    }
    double mean = Arrays.stream(known).sum() / n;
    int unended = (int) answers.stream().filter(answer -> !answer.ended()).count();
    if (Arrays.stream(known).allMatch(mark -> mark == 0 || mark == 1)) {
      double middle = (n * mean + Z * Z / 2) / (n + Z * Z);
      double half = Z * Math.sqrt(n * mean * (1 - mean) + Z * Z / 4) / (n + Z * Z);
      double low = Math.clamp(middle - half, 0, mean);
      return new TaskScore(mean, low, Math.clamp(middle + half, mean, 1), true, n, unended);
    }
    double squares = Arrays.stream(known).map(mark -> (mark - mean) * (mark - mean)).sum();
    double half = Z * Math.sqrt(squares / Math.max(1, n - 1) / n);
    return new TaskScore(mean, mean - half, mean + half, false, n, unended);
  }

  /** The wrong answers, or with rewards those below the best; the worst first. */
  public List<Answer> worst() {
    double best =
        score().share() ? 1 : Arrays.stream(marks).filter(Double::isFinite).max().orElse(0);
    return IntStream.range(0, marks.length)
        .filter(i -> marks[i] < best)
        .boxed()
        .sorted(Comparator.comparingDouble(i -> marks[i]))
        .map(answers::get)
        .toList();
  }
}
