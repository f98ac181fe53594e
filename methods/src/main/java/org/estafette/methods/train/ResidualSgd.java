package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.Momentum;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.memory.FlatVector;

/**
 * RSGD and RSGDM (arXiv 2004.05298): SGD explores, and a second iterate x follows by a share of
 * every step; the rest stays behind as the residual e.
 *
 * <pre>
 * Δ = e + rate·m(x − e);  x ← x − a·Δ;  e ← (1 − a)·Δ
 * </pre>
 *
 * <p>x − e is exactly what SGD would reach alone, and x its running mean. x is what workers push.
 * During a round the parameters are x − e, where gradients are taken.
 *
 * @param absorbed a, the share of a step that x takes
 * @param momentum in [0, 1); 0 for RSGD
 * @param weightDecay coupled weight decay
 */
public record ResidualSgd(double absorbed, double momentum, double weightDecay)
    implements PortableOptimizer {
  public ResidualSgd {
    InnerOptimizers.aboveZero("absorbed", absorbed);
    InnerOptimizers.belowOne("momentum", momentum);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
  }

  @Override
  public int moments() {
    return 2;
  }

  @Override
  public Step on(Vectors v) {
    FlatVector x = v.x();
    FlatVector gradient = v.gradient();
    FlatVector residual = v.moments().get(0);
    FlatVector m = v.moments().get(1);
    return new Step() {
      @Override
      public void beginRound() {
        x.axpy(-1, residual);
      }

      @Override
      public void apply(double rate, long step, double gradientScale) {
        InnerOptimizers.scaleAndDecay(x, gradient, weightDecay, gradientScale);
        m.scale(momentum);
        m.axpy(1, gradient);
        x.axpy(-rate, m);
        residual.axpy(rate, m);
        residual.scale(1 - absorbed);
      }

      @Override
      public void endRound() {
        x.axpy(1, residual);
      }
    };
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Double> ABSORBED =
        Option.number(
            "absorbed", 0.5, Range.aboveUpTo(0, 1), "Share of a step that is taken at once.");
    private static final Option<Double> DECAY = WEIGHT_DECAY.withDefault(0.0);

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "rsgd", "Momentum whose result is a running mean.", ABSORBED, Momentum.DECAY, DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new ResidualSgd(
          options.get(ABSORBED), options.get(Momentum.DECAY), options.get(DECAY));
    }
  }
}
