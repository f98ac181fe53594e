package org.estafette.algorithm.schedule;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.notice.Require;

/**
 * Linear warm-up, then cosine to a floor (arXiv 2401.09135, eq. 3). Progress is clipped to [0, 1],
 * so that a shard that is visited beyond its total stays at the floor; before its first step the
 * rate is that of step 0.
 *
 * @param total T, steps at which the floor is reached
 * @param warmup steps of the warm-up
 * @param peak η_max
 * @param floor η_min
 */
public record WarmupCosine(double total, double warmup, double peak, double floor)
    implements LearningRate {
  public WarmupCosine {
    Require.argument(
        warmup >= 0 && total > warmup,
        "schedule warmup=%s, total=%s (expected 0 <= warmup < total)",
        warmup,
        total);
    Require.argument(
        peak >= floor && floor >= 0,
        "schedule peak=%s, floor=%s (expected 0 <= floor <= peak)",
        peak,
        floor);
  }

  @Override
  public double at(double t) {
    if (t < warmup) {
      return peak * Math.max(t, 0) / warmup;
    }
    double progress = Math.clamp((t - warmup) / (total - warmup), 0.0, 1.0);
    return floor + 0.5 * (peak - floor) * (1 + Math.cos(Math.PI * progress));
  }

  @AutoService(LearningRateProvider.class)
  public static final class Provider implements LearningRateProvider {
    static final Option<Double> WARMUP =
        Option.number("warmup", 0.03, Range.below(0, 1), "Share of the run in which it rises.");
    static final Option<Double> FROM =
        Option.number(
            "from",
            0,
            Range.below(0, 1),
            "Share of the run from which it goes on. A resume sets it if the rate would jump.");
    static final Option<Double> FIRST =
        Option.number(
            "first", 0, Range.within(0, 1), "Rate at that place, as a share of the peak.");
    private static final Option<Double> FLOOR =
        Option.number(
            "floor",
            0.1,
            Range.within(0, 1),
            "Final rate as a share of the peak; 1 keeps it constant.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("cosine", "Linear warm-up, then a cosine.", WARMUP, FLOOR, FROM, FIRST);
    }

    @Override
    public LearningRate create(double peak, double steps, OptionValues options) {
      double warmup = options.get(WARMUP);
      double floor = options.get(FLOOR);
      if (warmup == 0 && floor == 1) {
        return LearningRate.constant(peak);
      }
      WarmupCosine whole = new WarmupCosine(steps, warmup * steps, peak, floor * peak);
      double from = options.get(FROM);
      return from == 0 ? whole : new ResumedCosine(whole, from * steps, options.get(FIRST) * peak);
    }
  }
}
