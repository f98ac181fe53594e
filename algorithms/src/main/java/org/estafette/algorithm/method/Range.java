package org.estafette.algorithm.method;

import java.math.BigDecimal;
import org.apiguardian.api.API;

/**
 * The numbers that an option accepts.
 *
 * @param least lower bound
 * @param above whether the lower bound is exclusive
 * @param most upper bound
 * @param below whether the upper bound is exclusive
 */
@API(status = API.Status.STABLE)
public record Range(double least, boolean above, double most, boolean below) {
  /** All finite numbers. */
  public static final Range ANY = new Range(-Double.MAX_VALUE, false, Double.MAX_VALUE, false);

  /** x &gt; least. */
  public static Range above(double least) {
    return new Range(least, true, Double.MAX_VALUE, false);
  }

  /** x ≥ least. */
  public static Range atLeast(double least) {
    return new Range(least, false, Double.MAX_VALUE, false);
  }

  /** least ≤ x ≤ most. */
  public static Range within(double least, double most) {
    return new Range(least, false, most, false);
  }

  /** least ≤ x &lt; below. */
  public static Range below(double least, double below) {
    return new Range(least, false, below, true);
  }

  /** least &lt; x &lt; below. */
  public static Range between(double least, double below) {
    return new Range(least, true, below, true);
  }

  /** least &lt; x ≤ most. */
  public static Range aboveUpTo(double least, double most) {
    return new Range(least, true, most, false);
  }

  boolean contains(double x) {
    return (above ? x > least : x >= least) && (below ? x < most : x <= most);
  }

  /** The range in readable form: {@code 0 <= momentum < 1}, {@code 0 … 1} or {@code > 0}. */
  String of(String name) {
    boolean hasLeast = least != -Double.MAX_VALUE;
    boolean hasMost = most != Double.MAX_VALUE;
    if (hasLeast && hasMost) {
      return above || below
          ? number(least)
              + (above ? " < " : " <= ")
              + name
              + (below ? " < " : " <= ")
              + number(most)
          : number(least) + " … " + number(most);
    }
    return hasLeast
        ? (above ? "> " : ">= ") + number(least)
        : hasMost ? (below ? "< " : "<= ") + number(most) : "";
  }

  private static String number(double x) {
    return Math.abs(x) < 1e15
        ? BigDecimal.valueOf(x).stripTrailingZeros().toPlainString()
        : String.valueOf(x);
  }
}
