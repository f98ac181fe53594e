package org.estafette.training.record;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A chart of a {@link ChartPage}. {@code at} has the values of x, in ascending order. */
public record Chart(Axis x, Axis y, List<Double> at, List<Series> series) {
  /**
   * An axis.
   *
   * @param names stand for the values 0, 1, …; empty for an axis of numbers
   * @param whole whether its ticks are at whole numbers only
   */
  public record Axis(String label, boolean log, List<String> names, boolean whole) {
    /** An axis of real numbers. */
    public static Axis of(String label, boolean log) {
      return new Axis(label, log, List.of(), false);
    }
  }

  /**
   * A curve.
   *
   * @param y a value for each x, or null
   * @param low with {@code high}, the edges of a band that a {@link ChartImage} draws; may be empty
   */
  public record Series(
      String name,
      List<@Nullable Double> y,
      Mark mark,
      @JsonIgnore List<@Nullable Double> low,
      @JsonIgnore List<@Nullable Double> high) {
    /** A curve without a band. */
    public Series(String name, List<@Nullable Double> y, Mark mark) {
      this(name, y, mark, List.of(), List.of());
    }
  }

  /** How the points of a curve are drawn. */
  public enum Mark {
    LINE,
    DOTS,
    /** Grey, for points that stand for a missing value. */
    RINGS
  }
}
