package org.estafette.algorithm.search;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.estafette.notice.Require;

/**
 * The distribution from which a search draws one setting. Both ends are included.
 *
 * @param logarithmic whether the logarithm is uniform, and not the value
 * @param whole whether only whole numbers are drawn
 */
public record Prior(double low, double high, boolean logarithmic, boolean whole) {
  public Prior {
    Require.argument(
        low < high && Double.isFinite(high - low),
        "expected a finite lower end below a finite upper one");
    Require.argument(!logarithmic || low > 0, "expected ends above 0 for a logarithmic range");
    Require.argument(!whole || (low % 1 == 0 && high % 1 == 0), "expected whole numbers");
  }

  public static Prior logUniform(double low, double high) {
    return new Prior(low, high, true, false);
  }

  /** The index of one of several equally likely choices. */
  public static Prior index(int choices) {
    return new Prior(0, choices - 1, false, true);
  }

  /** The quantile at u, where 0 ≤ u &lt; 1. It is the same on every machine. */
  double at(double u) {
    // A whole number gets all that rounds to it, so that the ends are as likely as their
    // neighbours.
    double from = whole ? low - 0.5 : low;
    double to = whole ? high + 0.5 : high;
    double x =
        logarithmic
            ? StrictMath.exp((1 - u) * StrictMath.log(from) + u * StrictMath.log(to))
            : from + u * (to - from);
    return Math.clamp(whole ? Math.rint(x) : rounded(x), low, high);
  }

  /** People read and retype the values, so they get only the digits that the range needs. */
  private double rounded(double x) {
    double scale = logarithmic ? Math.min(x, high - low) : (high - low) / 10;
    int decimals = 2 - (int) Math.floor(StrictMath.log10(scale));
    return BigDecimal.valueOf(x).setScale(decimals, RoundingMode.HALF_EVEN).doubleValue();
  }
}
