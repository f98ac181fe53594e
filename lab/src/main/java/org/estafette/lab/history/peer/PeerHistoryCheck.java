package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.FlatVector;

/** A check of a history, which is given each event once, in order. */
interface PeerHistoryCheck {
  /**
   * Maximum number of violations reported per guarantee: one wrong sum breaks all that depend on
   * it.
   */
  int MAX_VIOLATIONS = 10;

  void accept(PeerHistoryEvent event);

  /** Called after the last event. */
  default void end() {}

  /** The violations found, and how much was checked. */
  final class Findings {
    private final List<Violation> violations = new ArrayList<>();
    private final Map<Guarantee, Integer> found = new EnumMap<>(Guarantee.class);
    private final long[] checked = new long[Guarantee.values().length];

    void report(Guarantee guarantee, double at, String detail) {
      if (found.merge(guarantee, 1, Integer::sum) <= MAX_VIOLATIONS) {
        violations.add(new Violation(guarantee, at, detail));
      }
    }

    /** Checks one instance of a guarantee; returns whether it holds. */
    boolean check(boolean holds, Guarantee guarantee, double at, Supplier<String> detail) {
      checked[guarantee.ordinal()]++;
      if (!holds) {
        report(guarantee, at, detail.get());
      }
      return holds;
    }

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
      checked[guarantee.ordinal()]++;
      for (long i = 0; i < seen.length(); i++) {
        if (!(Math.abs(seen.get(i) - expected.get(i)) <= 1e-9 * (1 + scale))) {
          report(guarantee, at, prefix.get() + difference(i, seen, expected));
          return false;
        }
      }
      return true;
    }

    List<Violation> violations() {
      return List.copyOf(violations);
    }

    Map<Guarantee, Long> checked() {
      Map<Guarantee, Long> all = new EnumMap<>(Guarantee.class);
      for (Guarantee p : Guarantee.values()) {
        if (checked[p.ordinal()] > 0) {
          all.put(p, checked[p.ordinal()]);
        }
      }
      return all;
    }
  }

  /** The largest absolute value. */
  static double largest(FlatVector v) {
    double largest = 0;
    for (long i = 0; i < v.length(); i++) {
      largest = Math.max(largest, Math.abs(v.get(i)));
    }
    return largest;
  }

  /** Describes the difference. */
  static String difference(long i, FlatVector seen, FlatVector expected) {
    return "element " + i + " is " + seen.get(i) + " (expected " + expected.get(i) + ")";
  }
}
