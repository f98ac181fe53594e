package org.estafette.algorithm.train;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;

/**
 * x ← x − rate·(g + weightDecay·x).
 *
 * @param weightDecay coupled weight decay
 */
public record Sgd(double weightDecay) implements InnerOptimizer {
  public Sgd {
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
  }

  @Override
  public int moments() {
    return 0;
  }

  @Override
  public StepScale stepScale() {
    return StepScale.PROPORTIONAL;
  }

  @Override
  public Step on(
      Device device, Layout layout, DeviceVector x, DeviceVector g, DeviceVector[] moments) {
    return (rate, step, scale) -> device.sgdStep(x, g, rate, weightDecay, scale);
  }

  @Override
  public Step inFloat64(Float64Vector x, Float64Vector g, List<FlatVector> moments) {
    return (rate, step, scale) -> {
      InnerOptimizers.scaleAndDecay(x, g, weightDecay, scale);
      x.axpy(-rate, g);
    };
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("sgd", "Plain steps.", WEIGHT_DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new Sgd(options.get(WEIGHT_DECAY));
    }
  }
}
