package org.estafette.training.sweep;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.search.Prior;
import org.estafette.algorithm.search.RandomSearch;
import org.estafette.notice.Require;
import org.estafette.training.config.reference.DeclaredKeys;

/** Numbers, durations or sizes between two ends. */
record Interval(String key, Prior prior, Unit unit) implements KeyRange {
  private static final Pattern FORM = Pattern.compile("((?:log:|int:)*)(.*?)\\.\\.(.*)");

  /** The key's declaration says whether 1m is a minute or a million, and whether 2.5 is allowed. */
  static Interval parse(String key, String text) {
    Matcher form = FORM.matcher(text);
    Require.argument(form.matches() && !text.contains("..."), "expected two dots between the ends");
    String from = form.group(2).strip();
    String to = form.group(3).strip();
    Unit unit = unit(key, from, to);
    double low = Objects.requireNonNull(unit.read(from));
    double high = Objects.requireNonNull(unit.read(to));
    boolean whole =
        form.group(1).contains("int:")
            || (low % 1 == 0 && high % 1 == 0 && !DeclaredKeys.accepts(key, unit.write(low + 0.5)));
    return new Interval(key, new Prior(low, high, form.group(1).contains("log:"), whole), unit);
  }

  private static Unit unit(String key, String from, String to) {
    if (Unit.isPlain(from) && Unit.isPlain(to)) {
      return Unit.NONE;
    }
    Unit last = null;
    for (Unit unit : Unit.values()) {
      Double high = unit.read(to);
      if (unit.read(from) != null && high != null) {
        if (DeclaredKeys.accepts(key, unit.write(high))) {
          return unit;
        }
        last = unit;
      }
    }
    if (last == null) {
      throw new IllegalArgumentException(
          "expected two numbers, durations or sizes, as in 0..1, log:1e-4..0.1, 100ms..2s or"
              + " 1MiB..8MiB");
    }
    return last; // The check of the ends says what the key expects.
  }

  @Override
  public String draw(RandomSearch search, int trial) {
    return unit.write(search.value(trial, key, prior));
  }

  @Override
  public List<String> extremes() {
    return List.of(unit.write(prior.low()), unit.write(prior.high()));
  }

  @Override
  public double size() {
    return prior.whole() ? prior.high() - prior.low() + 1 : Double.POSITIVE_INFINITY;
  }

  @Override
  public double position(String value) {
    return Objects.requireNonNullElse(unit.read(value), Double.NaN);
  }

  @Override
  public String describe() {
    return (prior.logarithmic() ? "log-uniform" : "uniform")
        + (prior.whole() ? " whole numbers" : "")
        + " from "
        + String.join(" to ", extremes());
  }
}
