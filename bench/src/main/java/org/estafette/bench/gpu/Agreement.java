package org.estafette.bench.gpu;

import java.util.List;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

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
    Require.state(
        results.size() == references.size(),
        "%s: results=%s (expected %s)",
        what,
        results.size(),
        references.size());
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
    return Texts.format(
        "%-4s %-58s %.2e (at most %.0e)", holds() ? "ok" : "BAD", what, difference, allowed);
  }
}
