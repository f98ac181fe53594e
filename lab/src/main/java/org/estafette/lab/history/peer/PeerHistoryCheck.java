package org.estafette.lab.history.peer;

import java.util.function.Supplier;
import org.estafette.history.Findings;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.FlatVector;

/** A check of a history, which is given each event once, in order. */
interface PeerHistoryCheck {

  void accept(PeerHistoryEvent event);

  default void end() {}

  final class VectorFindings extends Findings {

    /** Checks that two vectors are equal up to rounding; NaN differs from everything. */
    boolean checkClose(
        FlatVector seen,
        FlatVector expected,
        Guarantee guarantee,
        double at,
        Supplier<String> prefix) {
      double scale = Math.max(largest(seen), largest(expected));
      return checkClose(seen, expected, scale, guarantee, at, prefix);
    }

    /** Compares sums, whose rounding error depends on {@code scale}, the largest summand. */
    boolean checkClose(
        FlatVector seen,
        FlatVector expected,
        double scale,
        Guarantee guarantee,
        double at,
        Supplier<String> prefix) {
      long i = 0;
      while (i < seen.length() && Math.abs(seen.get(i) - expected.get(i)) <= 1e-9 * (1 + scale)) {
        i++;
      }
      long first = i;
      return check(
          i == seen.length(),
          guarantee,
          at,
          () -> prefix.get() + difference(first, seen, expected));
    }
  }

  static double largest(FlatVector v) {
    double largest = 0;
    for (long i = 0; i < v.length(); i++) {
      largest = Math.max(largest, Math.abs(v.get(i)));
    }
    return largest;
  }

  static String difference(long i, FlatVector seen, FlatVector expected) {
    return "element " + i + " is " + seen.get(i) + " (expected " + expected.get(i) + ")";
  }
}
