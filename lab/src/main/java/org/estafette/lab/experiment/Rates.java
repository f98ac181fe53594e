package org.estafette.lab.experiment;

import java.util.Arrays;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;

/** Grids of learning rates. */
public final class Rates {
  private Rates() {}

  /** √2 to each of these powers. */
  public static double[] powers(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToDouble(k -> Math.pow(2, k / 2.0)).toArray();
  }

  /** The lowest loss of the rates at which training does not diverge. */
  public static double lowest(double[] rates, DoubleUnaryOperator loss) {
    return Arrays.stream(rates).map(loss).reduce(Double.POSITIVE_INFINITY, (a, b) -> b < a ? b : a);
  }
}
