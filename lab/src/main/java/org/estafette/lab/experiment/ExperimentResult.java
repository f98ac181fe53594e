package org.estafette.lab.experiment;

import java.util.List;
import java.util.Locale;

/** What an experiment found. */
public record ExperimentResult(List<Claim> claims, List<Table> tables, List<Figure> figures) {
  public ExperimentResult {
    claims = List.copyOf(claims);
    tables = List.copyOf(tables);
    figures = List.copyOf(figures);
  }

  /** As {@link String#format}, in English. */
  public static String text(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  public boolean hold() {
    return claims.stream().allMatch(Claim::holds);
  }

  /** Whether a published claim fails. A missed goal of ours is only a measurement. */
  public boolean refutes() {
    return claims.stream().anyMatch(claim -> claim.published() && !claim.holds());
  }

  /**
   * A claim and its measurement.
   *
   * @param text what is claimed, with its margin
   * @param measured what was seen
   * @param published false for a goal of our own
   */
  public record Claim(String text, String measured, boolean holds, boolean published) {
    public Claim(String text, String measured, boolean holds) {
      this(text, measured, holds, true);
    }

    /** As {@link #of}, for a goal of our own. */
    public static Claim ofGoal(String text, boolean met, String measured, Object... values) {
      return new Claim(text, ExperimentResult.text(measured, values), met, false);
    }

    /** In one word, for users. */
    public String verdict() {
      return holds ? "holds" : published ? "FAILS" : "missed";
    }

    /** A claim whose measurement is formatted as by {@link String#format}, in English. */
    public static Claim of(String text, boolean holds, String measured, Object... values) {
      return new Claim(text, ExperimentResult.text(measured, values), holds);
    }
  }

  /**
   * A table.
   *
   * @param name file name without extension
   * @param title what it shows, with units
   * @param rows cells: texts and numbers; NaN if there is none
   */
  public record Table(String name, String title, List<String> columns, List<List<Object>> rows) {
    /**
     * Copies the lists.
     *
     * @throws IllegalArgumentException if a row does not have one cell per column
     */
    public Table {
      columns = List.copyOf(columns);
      rows = rows.stream().map(List::copyOf).toList();
      for (List<Object> row : rows) {
        if (row.size() != columns.size()) {
          throw new IllegalArgumentException(
              text("table %s: row of %d cells (expected %d)", name, row.size(), columns.size()));
        }
      }
    }
  }

  /**
   * Curves over one axis.
   *
   * @param x what the horizontal axis is
   * @param y what the vertical axis is
   */
  public record Figure(
      String title, String x, String y, boolean logX, boolean logY, List<Series> series) {
    public Figure {
      series = List.copyOf(series);
    }
  }

  /**
   * A curve.
   *
   * @param name in the legend
   * @param x ascending
   * @param y one for each x; NaN for a gap
   */
  public record Series(String name, List<Double> x, List<Double> y) {
    /**
     * Copies the lists.
     *
     * @throws IllegalArgumentException if their lengths differ
     */
    public Series {
      x = List.copyOf(x);
      y = List.copyOf(y);
      if (x.size() != y.size()) {
        throw new IllegalArgumentException(
            text("series %s: %d points x, %d points y (expected equal)", name, x.size(), y.size()));
      }
    }
  }
}
