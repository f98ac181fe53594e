package org.estafette.history;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.estafette.history.Violation.Guarantee;

/** The violations that checks have found, and how much they have checked. */
public class Findings {
  /** Only so many are kept of each guarantee, because one fault breaks all that depends on it. */
  private static final int MOST_VIOLATIONS = 10;

  private final List<Violation> violations = new ArrayList<>();
  private final Map<Guarantee, Integer> found = new EnumMap<>(Guarantee.class);
  private final Map<Guarantee, Long> checked = new EnumMap<>(Guarantee.class);

  public final void report(Guarantee guarantee, double at, String detail) {
    if (found.merge(guarantee, 1, Integer::sum) <= MOST_VIOLATIONS) {
      violations.add(new Violation(guarantee, at, detail));
    }
  }

  /** Checks one instance of a guarantee; returns whether it holds. */
  public final boolean check(
      boolean holds, Guarantee guarantee, double at, Supplier<String> detail) {
    checked.merge(guarantee, 1L, Long::sum);
    if (!holds) {
      report(guarantee, at, detail.get());
    }
    return holds;
  }

  /** The first few violations of each guarantee. */
  public final List<Violation> violations() {
    return List.copyOf(violations);
  }

  public final Map<Guarantee, Long> checked() {
    return new EnumMap<>(checked);
  }
}
