package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.Test;

/** The expected numbers are those of torch.optim.NAdam(decoupled_weight_decay=True) in float64. */
class NAdamTest {
  private static final double[] START = {0.5, -1, 2};

  private record Case(InnerOptimizer optimizer, List<Double> after100Steps) {}

  private static final List<Case> CASES =
      List.of(
          new Case(
              nadam(0.99, 0.999, 0.004, 0.1),
              List.of(7.232191042434223e-05, 0.08852012490627213, -0.05623435262970296)),
          new Case(
              nadam(0.9, 0.99, 0.5, 0),
              List.of(0.01552075219912085, 0.009156159454081882, -0.004684741638134902)),
          new Case(
              nadam(0, 0.9, 0.004, 0.1),
              List.of(0.0738814176104883, 0.043934064098720305, 0.038326360988000616)));

  private static InnerOptimizer nadam(double beta1, double beta2, double psi, double decay) {
    InnerOptimizerProvider provider = Methods.of(InnerOptimizerProvider.class).get("nadam");
    return provider.create(
        OptionValues.of(
            provider.methodInfo().options(),
            Map.of("beta1", beta1, "beta2", beta2, "momentum-decay", psi, "weight-decay", decay)));
  }

  private static void follows(
      Case expected, InnerOptimizer.Step step, FlatVector x, FlatVector g, double tolerance) {
    for (int i = 0; i < START.length; i++) {
      x.set(i, START[i]);
    }
    for (int t = 1; t <= 100; t++) {
      for (int i = 0; i < START.length; i++) {
        g.set(i, x.get(i) + Math.sin(t * (i + 1)));
      }
      step.apply(0.05, t, 0.5);
    }
    for (int i = 0; i < START.length; i++) {
      assertThat(x.get(i)).isCloseTo(expected.after100Steps().get(i), within(tolerance));
    }
  }

  @Test
  void shouldFollowPyTorchInFloat64() {
    for (Case c : CASES) {
      Float64Vector x = Float64Vector.zeros(3);
      Float64Vector g = Float64Vector.zeros(3);
      List<FlatVector> moments = List.of(Float64Vector.zeros(3), Float64Vector.zeros(3));
      follows(c, c.optimizer().inFloat64(x, g, moments), x, g, 1e-12);
    }
  }

  @Test
  void shouldFollowPyTorchOnADevice() {
    Device cpu = Devices.open("cpu");
    Layout layout = Layout.builder().add("matrix", 1, 3).build();
    for (Case c : CASES) {
      try (DeviceArena arena = cpu.allocate("test", 4 * layout.length())) {
        DeviceVector[] v = new DeviceVector[4];
        for (int i = 0; i < v.length; i++) {
          v[i] = arena.all().slice(i * layout.length(), layout.length());
        }
        follows(
            c,
            c.optimizer().on(cpu, layout, v[0], v[1], new DeviceVector[] {v[2], v[3]}),
            Objects.requireNonNull(cpu.onHost(v[0])),
            Objects.requireNonNull(cpu.onHost(v[1])),
            1e-5);
      }
    }
  }
}
