package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.memory.Elementwise;

/**
 * SGD on a loss plus l1·‖x‖₁: each step ends with the penalty's proximal map, which sets small
 * parameters to 0.
 *
 * <p>y = x − rate·g; x ← sign(y)·max(|y| − rate·l1, 0)
 *
 * @param penalty l1
 */
public record ProximalSgd(double penalty) implements PortableOptimizer {
  public ProximalSgd {
    InnerOptimizers.atLeastZero("penalty", penalty);
  }

  @Override
  public int moments() {
    return 0;
  }

  @Override
  public Step on(Vectors v) {
    Elementwise each = new Elementwise(2);
    return (rate, step, scale) -> {
      double threshold = rate * penalty;
      each.apply(
          (values, from, count) -> {
            double[] x = values[0];
            for (int i = 0; i < count; i++) {
              double y = x[i] - rate * scale * values[1][i];
              x[i] = Math.copySign(Math.max(Math.abs(y) - threshold, 0), y);
            }
          },
          1,
          v.x(),
          v.gradient());
    };
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Double> PENALTY =
        Option.number(
            "l1", 1e-4, Range.atLeast(0), "Penalty on the sum of the parameters' magnitudes.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("proximal-sgd", "Plain steps towards sparse parameters.", PENALTY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new ProximalSgd(options.get(PENALTY));
    }
  }
}
