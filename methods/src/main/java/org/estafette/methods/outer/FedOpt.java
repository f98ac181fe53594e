package org.estafette.methods.outer;

import com.google.auto.service.AutoService;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.outer.AdamOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.OuterOptions;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.memory.Elementwise;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;

/**
 * The adaptive servers of FedOpt (Reddi et al., arXiv 2003.00295), which treat a pseudo-gradient
 * like a gradient:
 *
 * <pre>
 * m ← β₁m + (1 − β₁)Δ
 * v ← v + Δ²                        FedAdagrad
 *     β₂v + (1 − β₂)Δ²              FedAdam
 *     v − (1 − β₂)Δ²·sign(v − Δ²)   FedYogi
 * x ← x − rate·m/(√v + τ)
 * </pre>
 */
public final class FedOpt implements OuterOptimizer {
  /** How the second moment follows the squares of the pseudo-gradients. */
  public enum SecondMoment {
    /** The sum of the squares. */
    ADAGRAD {
      @Override
      double next(double v, double square, double beta2) {
        return v + square;
      }
    },
    /** The running mean of the squares. */
    ADAM {
      @Override
      double next(double v, double square, double beta2) {
        return beta2 * v + (1 - beta2) * square;
      }
    },
    /** Moves towards the squares by steps whose size does not depend on v. */
    YOGI {
      @Override
      double next(double v, double square, double beta2) {
        return v - (1 - beta2) * square * Math.signum(v - square);
      }
    };

    abstract double next(double v, double square, double beta2);
  }

  /**
   * The coefficients.
   *
   * @param rate outer learning rate
   * @param beta1 β₁, decay of the first moment
   * @param beta2 β₂; not for FedAdagrad
   * @param tau τ, added to the root of the second moment
   * @param unbiased whether to apply bias correction, as in Adam
   */
  public record Coefficients(
      double rate, double beta1, double beta2, double tau, boolean unbiased) {
    public Coefficients {
      Require.argument(
          rate > 0 && tau > 0 && beta1 >= 0 && beta1 < 1 && beta2 >= 0 && beta2 < 1,
          "rate=%s, beta1=%s, beta2=%s, tau=%s (expected > 0, in [0, 1), in [0, 1), > 0)",
          rate,
          beta1,
          beta2,
          tau);
    }

    double rateAt(long step) {
      return unbiased
          ? rate * Math.sqrt(1 - Math.pow(beta2, step)) / (1 - Math.pow(beta1, step))
          : rate;
    }
  }

  private final SecondMoment rule;
  private final Coefficients c;
  private final FlatVector m;
  private final FlatVector v;
  private final Elementwise elementwise = new Elementwise(4);
  private long counter;

  /**
   * For vectors of {@code length} elements.
   *
   * @param first value of the second moments before the first push
   */
  public FedOpt(
      SecondMoment rule, Coefficients coefficients, double first, long length, Precision p) {
    this.rule = rule;
    this.c = coefficients;
    this.m = p.zeros(length);
    this.v = p.zeros(length);
    v.fill(first);
  }

  @Override
  public void apply(FlatVector parameters, FlatVector[] pushes, double[] weights, int count) {
    for (int j = 0; j < count; j++) {
      counter++;
      double weight = weights[j];
      double rate = c.rateAt(counter);
      elementwise.apply(
          (values, from, n) -> step(values, n, weight, rate), 3, parameters, m, v, pushes[j]);
    }
  }

  private void step(double[][] values, int count, double weight, double rate) {
    double[] x = values[0];
    double[] first = values[1];
    double[] second = values[2];
    double[] push = values[3];
    for (int i = 0; i < count; i++) {
      double g = weight * push[i];
      first[i] = c.beta1() * first[i] + (1 - c.beta1()) * g;
      second[i] = rule.next(second[i], g * g, c.beta2());
      x[i] -= rate * first[i] / (Math.sqrt(second[i]) + c.tau());
    }
  }

  @Override
  public long counter() {
    return counter;
  }

  @Override
  public SequencedMap<String, FlatVector> vectors() {
    SequencedMap<String, FlatVector> map = new LinkedHashMap<>();
    map.put("first_moment", m);
    map.put("second_moment", v);
    return map;
  }

  @Override
  public void restoreCounter(long saved) {
    counter = saved;
  }

  @Override
  public int period() {
    return 1;
  }

  @Override
  public double displacement(double weight) {
    return Double.NaN;
  }

  private static final Option<Double> RATE = OuterOptions.RATE.withDefault(0.01);
  private static final Option<Double> BETA1 = OuterOptions.MOMENTUM.withDefault(0.9);
  private static final Option<Double> BETA2 = AdamOuter.Provider.BETA2.withDefault(0.99);
  private static final Option<Double> TAU =
      Option.number(
          "tau",
          1e-3,
          Range.above(0),
          "Added to the root of the second moments: the larger, the less adaptive.");

  private static OuterOptimizer create(
      SecondMoment rule, double beta2, boolean unbiased, OuterProvider.Request r) {
    Coefficients c = new Coefficients(r.get(RATE), r.get(BETA1), beta2, r.get(TAU), unbiased);
    return new FedOpt(rule, c, 0, r.length(), r.precision());
  }

  @AutoService(OuterProvider.class)
  public static final class FedAdagrad extends Provider {
    private static final Option<Double> NO_MOMENTUM = OuterOptions.MOMENTUM.withDefault(0.0);

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "fedadagrad", "Adagrad on pushes, for sparse features.", RATE, NO_MOMENTUM, TAU);
    }

    @Override
    public OuterOptimizer create(Request request) {
      return FedOpt.create(SecondMoment.ADAGRAD, 0, false, request);
    }
  }

  @AutoService(OuterProvider.class)
  public static final class FedAdam extends Provider {
    private static final Option<Boolean> UNBIASED =
        Option.flag("unbiased", false, "Bias correction, as in Flower; the paper has none.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "fedadam", "Adam on pushes, as in FedOpt.", RATE, BETA1, BETA2, TAU, UNBIASED);
    }

    @Override
    public OuterOptimizer create(Request request) {
      return FedOpt.create(SecondMoment.ADAM, request.get(BETA2), request.get(UNBIASED), request);
    }
  }

  @AutoService(OuterProvider.class)
  public static final class FedYogi extends Provider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "fedyogi", "Adam whose second moments grow slowly.", RATE, BETA1, BETA2, TAU);
    }

    @Override
    public OuterOptimizer create(Request request) {
      return FedOpt.create(SecondMoment.YOGI, request.get(BETA2), false, request);
    }
  }

  abstract static class Provider implements OuterProvider {
    @Override
    public boolean needsRateSearch() {
      return true;
    }
  }
}
