package org.estafette.algorithm.train;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.LinearStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;

/**
 * Momentum as in PyTorch: d = g + weightDecay·x; m ← momentum·m + intake·d; x ← x −
 * rate·gain·(nesterov ? d + momentum·m : m).
 *
 * @param momentum in [0, 1)
 * @param nesterov Nesterov's form instead of the heavy ball
 * @param weightDecay coupled weight decay
 * @param intake weight of d in m: 1, or 1 − momentum if the momentum is dampened to a running mean
 * @param gain factor on the step: 1, or 1/(1 + momentum) to make steps with and without momentum
 *     equally long
 */
public record Momentum(
    double momentum, boolean nesterov, double weightDecay, double intake, double gain)
    implements InnerOptimizer {
  public Momentum {
    InnerOptimizers.belowOne("momentum", momentum);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
    InnerOptimizers.aboveZero("intake", intake);
    InnerOptimizers.aboveZero("gain", gain);
    Require.argument(
        !nesterov || intake == 1,
        "intake=%s with nesterov (expected 1: Nesterov's form is not dampened)",
        intake);
  }

  /** As in PyTorch: not dampened, gain 1. */
  public Momentum(double momentum, boolean nesterov, double weightDecay) {
    this(momentum, nesterov, weightDecay, 1, 1);
  }

  /** m ← μm + d, with steps along m/(1 + μ). */
  public static Momentum normalised(double momentum, double weightDecay) {
    return new Momentum(momentum, false, weightDecay, 1, 1 / (1 + momentum));
  }

  @Override
  public int moments() {
    return 1;
  }

  @Override
  public StepScale stepScale() {
    return StepScale.PROPORTIONAL;
  }

  @Override
  public Step on(
      Device device, Layout layout, DeviceVector x, DeviceVector g, DeviceVector[] moments) {
    return (rate, step, scale) ->
        device.momentumStep(
            x,
            moments[0],
            g,
            rate * gain,
            momentum,
            nesterov,
            weightDecay * intake,
            scale * intake);
  }

  @Override
  public Step inFloat64(Float64Vector x, Float64Vector g, List<FlatVector> moments) {
    FlatVector[] gradients = {g};
    LinearStep[] steps = new LinearStep[1];
    return (rate, step, scale) -> {
      InnerOptimizers.scaleAndDecay(x, g, weightDecay, scale);
      double length = rate * gain;
      steps[0] =
          LinearStep.momentum(
              momentum, intake, nesterov ? length * momentum : length, nesterov ? length : 0);
      x.linearSteps(moments.get(0), null, gradients, steps, 1);
    };
  }

  public static final Option<Double> DECAY =
      Option.number("momentum", 0.9, Range.below(0, 1), "Decay of the momentum.");

  @AutoService(InnerOptimizerProvider.class)
  public static final class HeavyBallProvider implements InnerOptimizerProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("momentum", "Heavy-ball momentum.", DECAY, WEIGHT_DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new Momentum(options.get(DECAY), false, options.get(WEIGHT_DECAY));
    }
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class NesterovProvider implements InnerOptimizerProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("nesterov", "Nesterov's momentum.", DECAY, WEIGHT_DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new Momentum(options.get(DECAY), true, options.get(WEIGHT_DECAY));
    }
  }
}
