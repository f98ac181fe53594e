package org.estafette.algorithm.outer;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;

/** {@link AdamOuter}. */
@AutoService(OuterProvider.class)
public final class AdamWProvider implements OuterProvider {
  /** Steps are about as long as the rate, however short the pushes are. */
  private static final Option<Double> RATE = OuterOptions.RATE.withDefault(0.01);

  static final Option<Double> BETA2 =
      Option.number("beta2", 0.999, Range.below(0, 1), "Decay of the second moments.");
  private static final Option<Double> EPSILON =
      Option.number("epsilon", 1e-8, Range.above(0), "Added to the root of the second moments.");

  @Override
  public boolean needsRateSearch() {
    return true;
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "adamw",
        "AdamW on each push, with beta1 = momentum.",
        RATE,
        OuterOptions.MOMENTUM,
        BETA2,
        EPSILON,
        OuterOptions.WEIGHT_DECAY);
  }

  @Override
  public OuterOptimizer create(Request r) {
    return new AdamOuter(
        r.get(RATE),
        r.get(OuterOptions.MOMENTUM),
        r.get(BETA2),
        r.get(EPSILON),
        r.get(OuterOptions.WEIGHT_DECAY),
        r.length(),
        r.precision());
  }
}
