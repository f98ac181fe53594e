package org.estafette.bench.gpu;

import java.util.List;
import java.util.Locale;

/**
 * The difference between a device's results and the reference.
 *
 * @param what name of the case
 * @param difference maximum of ‖result − reference‖ / ‖reference‖ over the case's results; NaN if
 *     only the result contains NaN
 * @param allowed maximum allowed difference
 */
record Agreement(String what, double difference, double allowed) {
  public boolean holds() {
    return difference <= allowed;
  }

  static Agreement of(
      String what, List<float[]> results, List<float[]> references, double allowed) {
    if (results.size() != references.size()) {
      throw new IllegalStateException(
          what + ": results=" + results.size() + " (expected " + references.size() + ")");
    }
    double worst = 0;
    for (int i = 0; i < results.size(); i++) {
      // Math.max propagates NaN.
      worst = Math.max(worst, distance(results.get(i), references.get(i)));
    }
    return new Agreement(what, worst, allowed);
  }

  /** ‖a − b‖ / ‖b‖. */
  static double distance(float[] a, float[] b) {
    double above = 0;
    double below = 0;
    for (int i = 0; i < b.length; i++) {
      double d = (double) a[i] - b[i];
      above += d * d;
      below += (double) b[i] * b[i];
    }
    return above == 0 ? 0 : Math.sqrt(above / Math.max(below, 1e-30));
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%-4s %-58s %.2e (at most %.0e)",
        holds() ? "ok" : "BAD",
        what,
        difference,
        allowed);
  }
}
