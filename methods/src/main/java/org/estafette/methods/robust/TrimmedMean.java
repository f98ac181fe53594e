package org.estafette.methods.robust;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.AggregationProvider;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Require;

/**
 * The mean of each coordinate without its largest and its smallest values: ⌈trim·count⌉ of each,
 * but at least one value remains. Tolerates as many faulty pushes as it trims at each end.
 *
 * @param trim share of the pushes that is cut off at each end
 */
public record TrimmedMean(double trim) implements Aggregation {
  public TrimmedMean {
    Require.argument(trim > 0 && trim < 0.5, "trim=%s (expected 0 < trim < 0.5)", trim);
  }

  @Override
  public void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count) {
    into.trimmedMean(deltas, count, cut(count));
  }

  /** How many of {@code count} pushes are cut off at each end. */
  int cut(int count) {
    return Math.min((int) Math.ceil(trim * count - 1e-9), (count - 1) / 2);
  }

  @Override
  public int least() {
    return 3;
  }

  @AutoService(AggregationProvider.class)
  public static final class Provider implements AggregationProvider {
    private static final Option<Double> TRIM =
        Option.number(
            "trim",
            0.2,
            Range.between(0, 0.5),
            "Share of the pushes cut off at each end, rounded up to whole pushes.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("trimmed-mean", "Mean per coordinate without the extremes.", TRIM);
    }

    @Override
    public Aggregation create(OptionValues options) {
      return new TrimmedMean(options.get(TRIM));
    }
  }
}
