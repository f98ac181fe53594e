package org.estafette.algorithm.model;

import java.util.Locale;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/** Copies tokens to a device. They are indices there: one outside would read foreign memory. */
public final class TokenInput {
  private TokenInput() {}

  /**
   * Checks and copies {@code count} tokens, starting at index {@code from}.
   *
   * @throws IllegalArgumentException if one is outside of the vocabulary
   */
  public static void upload(
      Device device, int[] tokens, int from, int count, int vocabulary, DeviceVector to) {
    for (int i = from; i < from + count; i++) {
      if (tokens[i] < 0 || tokens[i] >= vocabulary) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "token %d at position %d (expected 0 … %d)",
                tokens[i],
                i,
                vocabulary - 1));
      }
    }
    device.upload(tokens, from, count, to);
  }
}
