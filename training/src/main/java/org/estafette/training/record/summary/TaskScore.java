package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import java.util.Objects;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * How good a model's answers to held-out questions are.
 *
 * @param value the share that is right, 0 … 1, or else the mean reward
 * @param low the lower end of its 95 % confidence interval
 * @param high the upper end
 * @param share whether each answer is either right or wrong
 * @param answers that were scored, one for each different prompt
 * @param unended answers that were cut off at their limit of tokens
 * @param empty answers that ended without a text or a call
 * @param unmarked further answers, to which a function gave None, NaN or +∞
 * @param minusInfinity scored answers to which it gave −∞: wrong in a share, and a mean is then −∞
 * @param leftOut held-out answers that do not suit the score, so that they were not asked for
 * @param metrics the means of what a function has given to {@code log_metric}
 * @param failed scored answers for which a reward has failed, and so gave nothing
 */
public record TaskScore(
    double value,
    double low,
    double high,
    boolean share,
    int answers,
    int unended,
    int empty,
    int unmarked,
    int minusInfinity,
    int leftOut,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Double> metrics,
    int failed) {
  /** A stored score may lack the metrics. */
  public TaskScore {
    metrics = Objects.requireNonNullElse(metrics, Map.of());
  }

  /** The value with its interval, such as "37.0 % (28.2 % to 46.8 %)". */
  @Override
  public String toString() {
    return beside(null);
  }

  /** The same in a format that suits another score too: in percent only if both are shares. */
  String beside(@Nullable TaskScore other) {
    if (hasInfiniteMean()) {
      return "-inf";
    }
    boolean percent = share && (other == null || other.share || other.hasInfiniteMean());
    return shown(value, percent) + " (" + shown(low, percent) + " to " + shown(high, percent) + ")";
  }

  private boolean hasInfiniteMean() {
    return !share && minusInfinity > 0;
  }

  private static String shown(double figure, boolean percent) {
    return percent ? Texts.format("%.1f %%", 100 * figure) : Texts.format("%.3f", figure);
  }
}
