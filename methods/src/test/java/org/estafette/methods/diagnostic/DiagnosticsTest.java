package org.estafette.methods.diagnostic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Collections;
import java.util.List;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.diagnostic.Diagnostic;
import org.estafette.algorithm.diagnostic.Diagnostic.Finding;
import org.estafette.algorithm.diagnostic.Diagnostic.Subject;
import org.estafette.algorithm.model.Logistic;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the theory says of the diagnostics holds for any parameters. */
class DiagnosticsTest {
  private static final int POINTS = 5;

  private final Device device = Devices.open("cpu");
  private final Dataset data =
      new MixtureTask(32, 2, 2, 3, 1, 64, 64, MixtureTask.Validation.HELD_OUT, 1)
          .dataset(1, new Partition.Iid(), 1);

  private Mlp mlp(Integer... widths) {
    return new Mlp(device, MlpConfig.of(MlpConfig.Activation.RELU, widths), 64);
  }

  private static Float32Vector random(Mlp model, long seed) {
    Float32Vector x = Float32Vector.allocate(model.layout().length());
    for (long i = 0; i < x.length(); i++) {
      x.set(i, 0.3 * CounterRandom.gaussian(seed, i));
    }
    return x;
  }

  private Finding measure(Diagnostic diagnostic, MlpConfig config, Float32Vector... solutions) {
    Mlp model = new Mlp(device, config, 64);
    try (DeviceValidator validator = new DeviceValidator(device, model, data, 64)) {
      return diagnostic.measure(
          new Subject(
              model,
              List.of(solutions),
              x -> {
                validator.load(x);
                return validator.score(1).loss();
              },
              POINTS));
    }
  }

  @Test
  void droppingShouldCostNothingIfTheHalvesAreCopies() {
    Mlp model = mlp(32, 6, 4, 2);
    Float32Vector x = random(model, 1);
    assertThat(Math.abs(measure(new DropoutStability(), model.config(), x).value()))
        .isGreaterThan(1e-3);
    for (int layer = 0; layer < 2; layer++) {
      HiddenUnits units = new HiddenUnits(model.config(), layer);
      Float32Vector outgoing = x.view(model.layout().get("layers." + (layer + 1) + ".weight"));
      for (long i = 0; i < outgoing.length(); i++) {
        outgoing.set(i, outgoing.get(i % units.count() < units.half() ? i : i - units.half()));
      }
      units.copyIncoming(x, 0, x, units.half(), units.half());
    }
    assertThat(measure(new DropoutStability(), model.config(), x).value())
        .isCloseTo(0, within(1e-6));
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 7})
  void thePathShouldBeFlatOrConvexAndPeakAtASolutionWithAllOrHalfOfItsUnits(int units) {
    Mlp model = mlp(32, units, 2);
    Float32Vector from = random(model, 1);
    Float32Vector to = random(model, 2);
    List<Double> first = measure(new DropoutStability(), model.config(), from).losses();
    List<Double> second = measure(new DropoutStability(), model.config(), to).losses();
    Finding path = measure(new LossBarrier(), model.config(), from, to);

    List<Double> losses = path.losses();
    assertThat(losses)
        .hasSize(7 * (POINTS - 1) + 1)
        .startsWith(first.get(0))
        .endsWith(second.get(0));
    for (int piece = 0; piece < 7; piece++) {
      List<Double> on = losses.subList(piece * (POINTS - 1), (piece + 1) * (POINTS - 1) + 1);
      if (piece == 0 || piece == 2 || piece == 6) {
        for (int i = 1; i < POINTS - 1; i++) {
          assertThat(2 * on.get(i)).isLessThan(on.get(i - 1) + on.get(i + 1));
        }
      } else {
        double level = (piece == 1 ? first : second).get(1);
        assertThat(on).allSatisfy(loss -> assertThat(loss).isCloseTo(level, within(1e-6)));
      }
    }
    double ends = Math.max(first.get(0), second.get(0));
    assertThat(path.value())
        .isCloseTo(
            Collections.max(List.of(ends, first.get(1), second.get(1))) - ends, within(1e-6));
  }

  @Test
  void theLineShouldFindTheHighestPointBetweenItsEnds() {
    Float32Vector from = Float32Vector.allocate(1);
    Float32Vector to = Float32Vector.allocate(1);
    to.set(0, 4);
    Subject hill =
        new Subject(mlp(32, 2), List.of(from, to), x -> x.get(0) * (5 - x.get(0)), POINTS);
    Finding line = new LineBarrier().measure(hill);
    assertThat(line.losses()).containsExactly(0.0, 4.0, 6.0, 6.0, 4.0);
    assertThat(line.value()).isEqualTo(2);
  }

  @Test
  void shouldRefuseOtherNetworks() {
    assertThatThrownBy(() -> new DropoutStability().check(new Logistic(device, 32, 0, 1)))
        .hasMessageContaining("expected model.kind = mlp");
    assertThatThrownBy(() -> new DropoutStability().check(mlp(32, 2)))
        .hasMessageContaining("hidden = []");
    assertThatThrownBy(() -> new LossBarrier().check(mlp(32, 4, 4, 2)))
        .hasMessageContaining("2 hidden layers");
  }
}
