package org.example;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;

/** An inner optimizer: AdamW without memory, whose every step is the gradient's sign. */
@AutoService(InnerOptimizerProvider.class)
public final class SignSgd implements InnerOptimizerProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("sign", "Every element moves by the learning rate.");
  }

  @Override
  public InnerOptimizer create(OptionValues options) {
    return new InnerOptimizer() {
      @Override
      public int moments() {
        return 2;
      }

      @Override
      public Step on(
          Device device, Layout layout, DeviceVector x, DeviceVector g, DeviceVector[] m) {
        return (rate, step, scale) ->
            device.adamWStep(x, m[0], m[1], g, rate, 0, 0, 1e-12, 0, step, scale);
      }

      @Override
      public Step inFloat64(Float64Vector x, Float64Vector g, List<FlatVector> moments) {
        return (rate, step, scale) -> {
          for (int i = 0; i < x.length(); i++) {
            x.set(i, x.get(i) - rate * Math.signum(g.get(i)));
          }
        };
      }
    };
  }
}
