package org.estafette.algorithm.train;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.AdamStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;

/**
 * NAdam (Dozat, 2016), as PyTorch has it with decoupled weight decay. Its look-ahead stands in for
 * the updates that a stale gradient has missed (Ajanthan et al., arXiv 2505.01099).
 *
 * <pre>
 * μₜ = β₁(1 − ½·0.96^(ψt));  Πₜ = μ₁⋯μₜ;  a = μₜ₊₁/(1 − Πₜ₊₁);  b = (1 − μₜ)/(1 − Πₜ)
 * m ← β₁m + (1 − β₁)g;  v ← β₂v + (1 − β₂)g²
 * x ← (1 − rate·weightDecay)·x − rate·(a·m + b·g)/(√v̂ + ε)
 * </pre>
 *
 * <p>a·m + b·g is a + b times the moment that AdamW would form with β₁·a/(a + b). So AdamW's kernel
 * takes the step on every device, and the true moment is recovered from that one.
 *
 * @param adam β₁, β₂, ε and the weight decay
 * @param momentumDecay ψ ≥ 0
 */
public record NAdam(AdamW adam, double momentumDecay) implements InnerOptimizer {
  /** Below this, a product no longer changes 1 − Π. */
  private static final double NEGLIGIBLE = 1e-17;

  public NAdam {
    InnerOptimizers.atLeastZero("momentumDecay", momentumDecay);
  }

  @Override
  public int moments() {
    return 2;
  }

  @Override
  public StepScale stepScale() {
    return StepScale.NORMALIZED;
  }

  @Override
  public Step on(
      Device device, Layout layout, DeviceVector x, DeviceVector g, DeviceVector[] moments) {
    List<AdamW.Run> runs = adam.runs(layout);
    DeviceVector[] parameters = AdamW.cut(runs, x);
    DeviceVector[] gradients = AdamW.cut(runs, g);
    DeviceVector[] m = AdamW.cut(runs, moments[0]);
    DeviceVector[] v = AdamW.cut(runs, moments[1]);
    return (rate, step, scale) -> {
      AsAdamW as = asAdamW(step);
      for (int i = 0; i < parameters.length; i++) {
        device.adamWStep(
            parameters[i],
            m[i],
            v[i],
            gradients[i],
            rate * as.rateFactor(),
            as.beta1(),
            adam.beta2(),
            adam.epsilon(),
            runs.get(i).decay() / as.rateFactor(),
            step,
            scale);
        device.scale(m[i], (float) as.recovery());
        device.axpy((float) ((1 - as.recovery()) * scale), gradients[i], m[i]);
      }
    };
  }

  @Override
  public Step inFloat64(Float64Vector x, Float64Vector g, List<FlatVector> moments) {
    FlatVector m = moments.get(0);
    return (rate, step, scale) -> {
      AsAdamW as = asAdamW(step);
      x.adamStep(
          m,
          moments.get(1),
          g,
          new AdamStep(
              rate * as.rateFactor(),
              as.beta1(),
              adam.beta2(),
              adam.epsilon(),
              adam.weightDecay() / as.rateFactor(),
              step,
              scale));
      m.scale(as.recovery());
      m.axpy((1 - as.recovery()) * scale, g);
    };
  }

  /**
   * The step of AdamW that moves x as NAdam does.
   *
   * @param recovery r, so that the true moment is r·m + (1 − r)·g
   */
  private record AsAdamW(double beta1, double rateFactor, double recovery) {}

  /** Computed from the step's number alone, so that there is nothing more to save. */
  private AsAdamW asAdamW(long step) {
    double product = 1;
    for (long t = 1; t <= step && product > NEGLIGIBLE; t++) {
      product *= momentum(t);
    }
    double a = momentum(step + 1) / (1 - product * momentum(step + 1));
    double b = (1 - momentum(step)) / (1 - product);
    double beta1 = adam.beta1() * a / (a + b);
    return new AsAdamW(beta1, (a + b) * (1 - Math.pow(beta1, step)), a == 0 ? 1 : (a + b) / a);
  }

  private double momentum(long step) {
    return adam.beta1() * (1 - Math.pow(0.96, momentumDecay * step) / 2);
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Double> MOMENTUM_DECAY =
        Option.number(
            "momentum-decay",
            0.004,
            Range.atLeast(0),
            "How fast the look-ahead grows from half of beta1 to all of it.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "nadam",
          "AdamW with Nesterov's look-ahead, for stale gradients.",
          AdamW.Provider.BETA1,
          AdamW.Provider.BETA2,
          AdamW.Provider.EPSILON,
          MOMENTUM_DECAY,
          WEIGHT_DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new NAdam(AdamW.Provider.of(options), options.get(MOMENTUM_DECAY));
    }
  }
}
