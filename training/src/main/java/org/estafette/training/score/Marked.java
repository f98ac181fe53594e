package org.estafette.training.score;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/**
 * A model's answers with their marks.
 *
 * @param marks of each: 1 for right and 0 for wrong, or a reward, which may be −∞; NaN for none
 * @param metrics the means of what a function has given to {@code log_metric}
 * @param extras what it has given to {@code log_extra}: columns with a value for each answer
 * @param failed the answers for which a reward has failed
 * @param records if each answer stands for all records with its prompt, the marks of those
 */
public record Marked(
    List<Answer> answers,
    double[] marks,
    Map<String, Double> metrics,
    Map<String, List<Object>> extras,
    BitSet failed,
    @Nullable Marked records) {
  /** Standard deviations that hold 95 % of a normal distribution. */
  private static final double Z = 1.959964;

  private record Estimate(double value, double low, double high) {}

  Marked(List<Answer> answers, double[] marks) {
    this(answers, marks, Map.of(), Map.of(), new BitSet(), null);
  }

  /** One mark for each prompt: the mean of the answers at that prompt's indices. */
  Marked byPrompt(List<int[]> prompts) {
    double[] means = new double[prompts.size()];
    BitSet anyFailed = new BitSet();
    for (int i = 0; i < means.length; i++) {
      means[i] =
          IntStream.of(prompts.get(i))
              .mapToDouble(row -> marks[row])
              .filter(mark -> !Double.isNaN(mark))
              .average()
              .orElse(Double.NaN);
      anyFailed.set(i, IntStream.of(prompts.get(i)).anyMatch(failed::get));
    }
    return new Marked(
        prompts.stream().map(rows -> answers.get(rows[0])).toList(),
        means,
        metrics,
        Map.of(),
        anyFailed,
        this);
  }

  /** An answer for each record, in the order of the data. */
  Marked byRecord() {
    return records == null ? this : records;
  }

  /** Answers that have not been judged. */
  public static Marked notYet(List<Answer> answers) {
    return new Marked(answers, answers.stream().mapToDouble(_ -> Double.NaN).toArray());
  }

  /**
   * The share of right answers, among which −∞ counts as wrong, or else the mean reward.
   *
   * @param leftOut held-out answers whose questions were not asked
   * @throws ConfigException if no answer has a mark
   */
  public TaskScore score(int leftOut) {
    double[] known = Arrays.stream(marks).filter(mark -> !Double.isNaN(mark)).toArray();
    if (known.length == 0) {
      throw new ConfigException(
          "--score: the function returned None, NaN or inf for every answer (expected some"
              + " numbers)");
    }
    Estimate estimate = isShare() ? share(known) : mean(known);
    return new TaskScore(
        estimate.value(),
        estimate.low(),
        estimate.high(),
        isShare(),
        known.length,
        (int) answers.stream().filter(answer -> !answer.ended()).count(),
        (int) answers.stream().filter(Answer::isEmpty).count(),
        marks.length - known.length,
        (int) Arrays.stream(known).filter(Double::isInfinite).count(),
        leftOut,
        metrics,
        failed.cardinality());
  }

  private boolean isShare() {
    double[] finite = Arrays.stream(byRecord().marks).filter(Double::isFinite).toArray();
    return finite.length > 0 && Arrays.stream(finite).allMatch(mark -> mark == 0 || mark == 1);
  }

  /** With Wilson's interval, which is right near 0 and 1 too. */
  private static Estimate share(double[] known) {
    int n = known.length;
    double share = Arrays.stream(known).filter(Double::isFinite).sum() / n;
    double middle = (n * share + Z * Z / 2) / (n + Z * Z);
    double half = Z * Math.sqrt(n * share * (1 - share) + Z * Z / 4) / (n + Z * Z);
    return new Estimate(
        share, Math.clamp(middle - half, 0, share), Math.clamp(middle + half, share, 1));
  }

  private static Estimate mean(double[] known) {
    int n = known.length;
    double mean = Arrays.stream(known).sum() / n;
    double squares = Arrays.stream(known).map(mark -> (mark - mean) * (mark - mean)).sum();
    double half = Double.isFinite(mean) ? Z * Math.sqrt(squares / Math.max(1, n - 1) / n) : 0;
    return new Estimate(mean, mean - half, mean + half);
  }

  /** The wrong answers, or with rewards those below the best; the worst first. */
  public List<Answer> worst() {
    if (records != null) {
      return records.worst();
    }
    double best = isShare() ? 1 : Arrays.stream(marks).filter(Double::isFinite).max().orElse(0);
    return IntStream.range(0, marks.length)
        .filter(i -> marks[i] < best)
        .boxed()
        .sorted(Comparator.comparingDouble(i -> marks[i]))
        .map(answers::get)
        .toList();
  }
}
