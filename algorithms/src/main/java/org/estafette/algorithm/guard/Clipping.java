package org.estafette.algorithm.guard;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionReader;
import org.estafette.algorithm.method.Range;
import org.estafette.notice.Require;

/**
 * Norm clipping: a push whose norm exceeds the limit is scaled down to it. This reduces the push's
 * weight; the vector is not modified.
 *
 * @param median the limit as a multiple of the median norm; infinite for none
 * @param norm the limit as an L2 norm; infinite for none
 */
public record Clipping(double median, double norm) {
  private static final Option<Optional<Double>> MEDIAN =
      Option.number(
              "outer.clip.median",
              1,
              Range.above(0),
              "As a multiple of the median in the round, or of recent pushes.")
          .or("off");
  private static final Option<Optional<Double>> NORM =
      Option.number("outer.clip.norm", 1, Range.above(0), "As an L2 norm.").or("off");

  /** The keys of {@code estafette.outer.clip}. */
  public static final List<Option<?>> OPTIONS = List.of(MEDIAN, NORM);

  public static final Clipping NONE =
      new Clipping(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

  public Clipping {
    Require.argument(median > 0, "clipping at %s times the median norm (expected > 0)", median);
    Require.argument(norm > 0, "clipping at norm=%s (expected > 0)", norm);
  }

  public static Clipping read(OptionReader values) {
    return new Clipping(
        values.get(MEDIAN).orElse(Double.POSITIVE_INFINITY),
        values.get(NORM).orElse(Double.POSITIVE_INFINITY));
  }

  public boolean active() {
    return Double.isFinite(median) || Double.isFinite(norm);
  }

  /**
   * Factor on a push, in (0, 1].
   *
   * @param length the push's norm
   * @param typical the median norm; NaN if it is not known
   */
  public double factor(double length, double typical) {
    double limit = Double.isNaN(typical) ? norm : Math.min(norm, median * typical);
    return length > limit ? limit / length : 1;
  }
}
