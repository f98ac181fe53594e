package org.estafette.algorithm.outer;

import com.google.auto.service.AutoService;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.kernel.AdamStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;

/** AdamW on pseudo-gradients: one step per push. */
public final class AdamOuter implements OuterOptimizer {
  private final double rate;
  private final double beta1;
  private final double beta2;
  private final double epsilon;
  private final double weightDecay;
  private final FlatVector m;
  private final FlatVector v;
  private long counter;

  public AdamOuter(
      double rate,
      double beta1,
      double beta2,
      double epsilon,
      double weightDecay,
      long length,
      Precision precision) {
    Require.argument(rate > 0, "outer rate=%s (expected > 0)", rate);
    this.rate = rate;
    this.beta1 = beta1;
    this.beta2 = beta2;
    this.epsilon = epsilon;
    this.weightDecay = weightDecay;
    this.m = precision.zeros(length);
    this.v = precision.zeros(length);
  }

  @Override
  public void apply(FlatVector parameters, FlatVector[] pushes, double[] weights, int count) {
    for (int j = 0; j < count; j++) {
      counter++;
      parameters.adamStep(
          m,
          v,
          pushes[j],
          new AdamStep(rate, beta1, beta2, epsilon, weightDecay, counter, weights[j]));
    }
  }

  @Override
  public long counter() {
    return counter;
  }

  @Override
  public SequencedMap<String, FlatVector> vectors() {
    SequencedMap<String, FlatVector> map = new LinkedHashMap<>();
    map.put("adam_m", m);
    map.put("adam_v", v);
    return map;
  }

  @Override
  public void restoreCounter(long counter) {
    this.counter = counter;
  }

  @Override
  public int period() {
    return 1;
  }

  @Override
  public double displacement(double weight) {
    return Double.NaN;
  }

  @AutoService(OuterProvider.class)
  public static final class Provider implements OuterProvider {
    /** Adam's step size is about the rate, regardless of the pushes' norm. */
    private static final Option<Double> RATE = OuterOptions.RATE.withDefault(0.01);

    public static final Option<Double> BETA2 =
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
}
