package org.estafette.bench.finetune;

/**
 * A figure and the range in which it should be.
 *
 * @param measured NaN if a row that it needs is missing
 */
public record Goal(String what, double measured, double least, double most) {
  public static Goal atLeast(String what, double measured, double least) {
    return new Goal(what, measured, least, Double.POSITIVE_INFINITY);
  }

  public static Goal atMost(String what, double measured, double most) {
    return new Goal(what, measured, Double.NEGATIVE_INFINITY, most);
  }

  String wanted() {
    if (Double.isInfinite(most)) {
      return "≥ " + least;
    }
    return Double.isInfinite(least) ? "≤ " + most : least + " … " + most;
  }

  public String verdict() {
    if (Double.isNaN(measured)) {
      return "not measured";
    }
    return measured >= least && measured <= most ? "met" : "missed";
  }
}
