package org.estafette.algorithm.data;

import java.util.List;
import org.estafette.notice.Require;

/**
 * Normalizes pixel bytes: (byte/255 − mean)/deviation, channel by channel.
 *
 * @param means mean of each channel, 0 … 1
 * @param deviations standard deviation of each channel, above 0
 */
public record ChannelScale(List<Double> means, List<Double> deviations) {
  private static final int BYTES = 256;

  /**
   * @throws IllegalArgumentException if the lists differ in length or a deviation is not above 0
   */
  public ChannelScale {
    means = List.copyOf(means);
    deviations = List.copyOf(deviations);
    Require.argument(
        means.size() == deviations.size() && deviations.stream().allMatch(d -> d > 0),
        "means=%s, deviations=%s (expected equal lengths, deviations > 0)",
        means,
        deviations);
  }

  /** A lookup table with the 256 normalized values of each channel. */
  float[] normalized() {
    float[] normalized = new float[BYTES * means.size()];
    for (int c = 0; c < means.size(); c++) {
      for (int b = 0; b < BYTES; b++) {
        normalized[c * BYTES + b] = (float) ((b / 255.0 - means.get(c)) / deviations.get(c));
      }
    }
    return normalized;
  }
}
