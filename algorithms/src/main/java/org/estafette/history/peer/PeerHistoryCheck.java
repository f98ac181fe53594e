package org.estafette.history.peer;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.FlatVector;

/** A check of a history, which is given each event once, in order. */
interface PeerHistoryCheck {
  /** Most violations reported per guarantee: one wrong sum breaks all that depend on it. */
  int MOST = 10;

  void accept(PeerHistoryEvent fact);

  /** The history is over. */
  default void end() {}

  /** The violations found, and how much was checked. */
  final class Findings {
    private final List<Violation> violations = new ArrayList<>();
    private final Map<Guarantee, Integer> found = new EnumMap<>(Guarantee.class);
    private final long[] held = new long[Guarantee.values().length];

    void broken(Guarantee promise, double at, String detail) {
      if (found.merge(promise, 1, Integer::sum) <= MOST) {
        violations.add(new Violation(promise, at, detail));
      }
    }

    /** Checks one instance of a guarantee; returns whether it holds. */
    boolean hold(
        boolean kept, Guarantee promise, double at, java.util.function.Supplier<String> detail) {
      held[promise.ordinal()]++;
      if (!kept) {
        broken(promise, at, detail.get());
      }
      return kept;
    }

    List<Violation> violations() {
      return List.copyOf(violations);
    }

    Map<Guarantee, Long> held() {
      Map<Guarantee, Long> all = new EnumMap<>(Guarantee.class);
      for (Guarantee p : Guarantee.values()) {
        if (held[p.ordinal()] > 0) {
          all.put(p, held[p.ordinal()]);
        }
      }
      return all;
    }
  }

  /**
   * The first element in which two vectors differ by more than roundings do; −1 for none. NaN
   * differs from everything.
   */
  static long differs(FlatVector a, FlatVector b) {
    return differs(a, b, Math.max(largest(a), largest(b)));
  }

  /**
   * The same for sums.
   *
   * @param scale largest element of what was summed
   */
  static long differs(FlatVector a, FlatVector b, double scale) {
    for (long i = 0; i < a.length(); i++) {
      if (!(Math.abs(a.get(i) - b.get(i)) <= 1e-9 * (1 + scale))) {
        return i;
      }
    }
    return -1;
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
