package org.estafette.lab.experiment;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.estafette.notice.Require;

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

    /** A claim that is a goal of our own. */
    public static Claim goal(String text, String measured, boolean met) {
      return new Claim(text, measured, met, false);
    }

    /** In one word, for users. */
    public String verdict() {
      return holds ? "holds" : published ? "FAILS" : "missed";
    }
  }

  /**
   * @param name file name without extension
   * @param title what it shows, with units
   * @param rows cells: texts and numbers; NaN if there is none
   */
  public record Table(String name, String title, List<String> columns, List<List<Object>> rows) {
    /** Throws an {@link IllegalArgumentException} unless each row has one cell per column. */
    public Table {
      columns = List.copyOf(columns);
      rows = rows.stream().map(List::copyOf).toList();
      for (List<Object> row : rows) {
        Require.argument(
            row.size() == columns.size(),
            "table %s: row of %d cells (expected %d)",
            name,
            row.size(),
            columns.size());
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
    /** Throws an {@link IllegalArgumentException} if the lengths differ. */
    public Series {
      x = List.copyOf(x);
      y = List.copyOf(y);
      Require.argument(
          x.size() == y.size(),
          "series %s: %d points x, %d points y (expected equal)",
          name,
          x.size(),
          y.size());
    }

    /** A curve with a point for each element. */
    public static <T> Series of(
        String name, Collection<T> points, Function<T, Double> x, Function<T, Double> y) {
      return new Series(name, points.stream().map(x).toList(), points.stream().map(y).toList());
    }
  }
}
