package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.memory.Elementwise;
import org.estafette.memory.FlatVector;

/**
 * Entropy-SGD (Chaudhari et al., arXiv 1611.01838) seeks flat minima: each step moves towards the
 * mean of a noisy walk that a quadratic penalty (the spring) pulls back to its start.
 *
 * <pre>
 * x' = μ = x;  L times:  x' ← x' − rate(∇f(x') − γ(x − x')) + √rate·noise·ξ;  μ ← (1 − α)μ + αx'
 * x ← x − move·(x − μ);  γ = γ₀(1 + γ₁)ᵗ
 * </pre>
 *
 * <p>γ stays below 1/rate. A step costs L gradients, each on a different batch. With L = 0 it is
 * SGD.
 *
 * @param walk L
 * @param gamma γ₀
 * @param scoping γ₁, growth of γ per step
 * @param alpha α
 * @param noise factor on the noise
 * @param move share of the way to μ that a step takes
 * @param random ξ
 */
public record EntropySgd(
    int walk, double gamma, double scoping, double alpha, double noise, double move, Noise random)
    implements PortableOptimizer {
  /** Normally distributed numbers. */
  @FunctionalInterface
  public interface Noise {
    /** For the n-th gradient of a shard and an element of the parameters. */
    double of(int shard, long n, long index);
  }

  private static final long KEY = CounterRandom.key("entropy-sgd");
  private static final Noise SEEDED =
      (shard, n, index) -> CounterRandom.gaussian(CounterRandom.key(KEY, shard, n), index);

  public EntropySgd {
    InnerOptimizers.atLeastZero("walk", walk);
    InnerOptimizers.atLeastZero("gamma", gamma);
    InnerOptimizers.atLeastZero("scoping", scoping);
    InnerOptimizers.atLeastZero("noise", noise);
    InnerOptimizers.aboveZero("alpha", alpha);
    InnerOptimizers.aboveZero("move", move);
  }

  @Override
  public int moments() {
    return 0;
  }

  @Override
  public int scratch() {
    return 2;
  }

  @Override
  public boolean choosesGradients() {
    return true;
  }

  @Override
  public Step on(Vectors v) {
    FlatVector sample = v.scratch().get(0);
    FlatVector mean = v.scratch().get(1);
    Elementwise each = new Elementwise(3);
    return (rate, step, scale) -> {
      if (scale != 1) {
        v.gradient().scale(scale);
      }
      if (walk == 0) {
        v.x().axpy(-rate, v.gradient());
        return;
      }
      // A stiffer spring would overshoot and destabilize the walk.
      double spring = Math.min(gamma * Math.pow(1 + scoping, step - 1), 1 / rate);
      int shard = v.losses().shard();
      double noisy = Math.sqrt(rate) * noise;
      sample.copyFrom(v.x());
      mean.copyFrom(v.x());
      for (int l = 0; l < walk; l++) {
        long n = v.losses().batch() * walk + l;
        if (l > 0) {
          v.losses().gradient(n, sample, v.gradient());
          InnerOptimizers.scaleAndDecay(v.x(), v.gradient(), 0, v.losses().clipped(v.gradient()));
        }
        each.apply(
            (values, from, count) -> {
              double[] walker = values[0];
              for (int i = 0; i < count; i++) {
                walker[i] -= rate * (values[1][i] - spring * (values[2][i] - walker[i]));
                if (noisy != 0) {
                  walker[i] += noisy * random.of(shard, n, from + i);
                }
              }
            },
            1,
            sample,
            v.gradient(),
            v.x());
        mean.scale(1 - alpha);
        mean.axpy(alpha, sample);
      }
      v.clearPadding(mean);
      v.x().scale(1 - move);
      v.x().axpy(move, mean);
    };
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Integer> WALK =
        Option.integer("walk", 20, Range.within(0, 1000), "Gradients per step.").in(Scope.RUN);
    private static final Option<Double> SPRING =
        Option.number(
            "spring", 0.03, Range.atLeast(0), "Pull towards the walk's start; grows by scoping.");
    private static final Option<Double> SCOPING =
        Option.number("scoping", 1e-3, Range.within(0, 1), "Growth of the spring per step.");
    private static final Option<Double> NOISE =
        Option.number("noise", 1e-4, Range.atLeast(0), "Noise scale of the walk.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "entropy-sgd", "Looks for wide valleys by noisy walks.", WALK, SPRING, SCOPING, NOISE);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new EntropySgd(
          options.get(WALK),
          options.get(SPRING),
          options.get(SCOPING),
          0.75,
          options.get(NOISE),
          1,
          SEEDED);
    }
  }
}
