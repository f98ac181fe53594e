package org.estafette.algorithm.schedule;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.train.LearningRate;

/**
 * Linear warm-up, a stable rate, and a linear cooldown to 0 (arXiv 2405.18392).
 *
 * <p>A run whose length has changed begins the schedule anew where it stands. From the rate that it
 * has there, it warms up as far as is needed, and cools down by the new end.
 *
 * @param total steps at which the rate is 0
 * @param warmup steps in which it would rise from 0 to the peak
 * @param cooldown steps in which it falls, unless fewer are left after {@code from}
 * @param from the step at which the schedule begins
 * @param first the rate at that step
 */
public record WarmupStableDecay(
    double total, double warmup, double cooldown, double peak, double from, double first)
    implements LearningRate {
  @Override
  public double at(double t) {
    double step = Math.max(t, from);
    double warm = warmup == 0 ? peak : Math.min(peak, first + peak * (step - from) / warmup);
    double falling = Math.min(cooldown, total - from);
    return falling > 0 ? warm * Math.clamp((total - step) / falling, 0, 1) : warm;
  }

  @AutoService(LearningRateProvider.class)
  public static final class Provider implements LearningRateProvider {
    public static final String KIND = "wsd";

    private static final Option<Double> COOLDOWN =
        Option.number(
            "cooldown", 0.2, Range.within(0, 1), "Share of the run in which it falls to 0.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          KIND,
          "Linear warm-up, a stable rate, then a linear cooldown.",
          WarmupCosine.Provider.WARMUP,
          COOLDOWN,
          WarmupCosine.Provider.FROM,
          WarmupCosine.Provider.FIRST);
    }

    @Override
    public LearningRate create(double peak, double steps, OptionValues options) {
      return new WarmupStableDecay(
          steps,
          steps * options.get(WarmupCosine.Provider.WARMUP),
          steps * options.get(COOLDOWN),
          peak,
          steps * options.get(WarmupCosine.Provider.FROM),
          peak * options.get(WarmupCosine.Provider.FIRST));
    }
  }
}
