package org.estafette.topology.draw;

import java.util.Arrays;

/**
 * Node positions: x to the right and y downwards, both in 0 … 1.
 *
 * @param aspect height of the picture over its width
 */
public record Positions(double[] x, double[] y, double aspect) {
  /** Stretches any coordinates to 0 … 1; the aspect is given, as trees need not be to scale. */
  static Positions scaled(double[] x, double[] y, double aspect) {
    unit(x);
    unit(y);
    return new Positions(x, y, aspect);
  }

  private static void unit(double[] v) {
    double low = Arrays.stream(v).min().orElseThrow();
    double high = Arrays.stream(v).max().orElseThrow();
    for (int i = 0; i < v.length; i++) {
      v[i] = high - low < 1e-12 ? 0.5 : (v[i] - low) / (high - low);
    }
  }
}
