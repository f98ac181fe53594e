package org.estafette.actor.record;

import java.util.Locale;
import org.apiguardian.api.API;

/**
 * How good a model's answers to held-out questions are.
 *
 * @param value the share that is right, 0 … 1, or else the mean reward
 * @param low the lower end of its 95 % confidence interval
 * @param high the upper end
 * @param share whether each answer is either right or wrong
 * @param answers that were scored
 * @param unended answers that were cut off at their limit of tokens
 */
@API(status = API.Status.STABLE)
public record TaskScore(
    double value, double low, double high, boolean share, int answers, int unended) {
  /** The value with its interval, such as "37.0 % (28.2 % to 46.8 %)". */
  @Override
  public String toString() {
    return shown(value) + " (" + shown(low) + " to " + shown(high) + ")";
  }

  private String shown(double figure) {
    return share
        ? String.format(Locale.ROOT, "%.1f %%", 100 * figure)
        : String.format(Locale.ROOT, "%.3f", figure);
  }
}
