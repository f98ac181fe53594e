package org.estafette.simulation.chain;

import java.util.ArrayList;
import java.util.List;
import org.estafette.notice.Require;

/** The times at which a machine is slow or frozen. Where they overlap, their factors multiply. */
final class Slowdowns {
  private record Period(double from, double until, double factor) {}

  private final List<Period> periods = new ArrayList<>();

  /**
   * @param factor at least 1; infinite if the machine is frozen, which it must not be for ever
   */
  void add(double from, double until, double factor) {
    Require.argument(
        factor >= 1 && from <= until && Double.isFinite(until),
        "factor=%s from %s until %s (expected >= 1, and an end)",
        factor,
        from,
        until);
    periods.add(new Period(from, until, factor));
  }

  /** When work that begins at {@code start} and usually takes that many seconds is done. */
  double end(double start, double seconds) {
    double at = start;
    double left = seconds;
    while (true) {
      double factor = 1;
      double change = Double.POSITIVE_INFINITY;
      for (Period period : periods) {
        if (period.from() > at) {
          change = Math.min(change, period.from());
        } else if (period.until() > at) {
          change = Math.min(change, period.until());
          factor *= period.factor();
        }
      }
      if (Double.isFinite(factor) && at + left * factor <= change) {
        return at + left * factor;
      }
      left = Math.max(0, left - (change - at) / factor);
      at = change;
    }
  }
}
