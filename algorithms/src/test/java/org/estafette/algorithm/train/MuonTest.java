package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.testing.NoisyLosses;
import org.junit.jupiter.api.Test;

class MuonTest {
  private static final Layout LAYOUT =
      Layout.builder()
          .add("embedding", 9, 20)
          .add("fused columns", 20, 60)
          .hidden(3)
          .add("fused rows", 60, 20)
          .hidden(3)
          .add("bias", 60)
          .add("wide", 7, 33)
          .hidden()
          .add("tall", 50, 11)
          .hidden()
          .add("output", 20, 9)
          .build();

  private final Device device = Devices.open("cpu");
  private final Random random = new Random(7);

  private static Muon muon(double momentum, boolean nesterov, int period) {
    return new Muon(
        momentum,
        nesterov,
        NewtonSchulz.standard(5),
        Muon.Scale.AS_ADAMW,
        0.1,
        period,
        AdamW.withDefaults(0.1));
  }

  private double[] gradient(Layout layout) {
    double[] g = new double[Math.toIntExact(layout.length())];
    for (TensorSpec t : layout.tensors()) {
      for (long i = t.offset(); i < t.offset() + t.size(); i++) {
        g[(int) i] = (float) random.nextGaussian();
      }
    }
    return g;
  }

  /** The parameters after a step per gradient, from 0. */
  private double[] train(InnerOptimizer optimizer, Layout layout, List<double[]> gradients) {
    long n = layout.length();
    int vectors = 2 + optimizer.moments();
    try (DeviceArena arena = device.allocate("test", vectors * n + optimizer.workspace(layout))) {
      List<DeviceVector> v = new ArrayList<>();
      for (int i = 0; i < vectors; i++) {
        v.add(arena.all().slice(i * n, n));
      }
      InnerOptimizer.Step step =
          optimizer.on(
              device,
              layout,
              v.get(0),
              v.get(1),
              v.subList(2, vectors).toArray(DeviceVector[]::new),
              arena.all().slice(vectors * n, optimizer.workspace(layout)),
              new NoisyLosses(1, 0, 0));
      Float32Vector host = Float32Vector.allocate(n);
      for (int i = 0; i < gradients.size(); i++) {
        host.copyFrom(Float64Vector.of(gradients.get(i)));
        device.upload(host, v.get(1));
        step.apply(0.01, i + 1, 0.5);
      }
      device.download(v.get(0), host);
      Float64Vector x = Float64Vector.zeros(n);
      x.copyFrom(host);
      return x.toArray();
    }
  }

  @Test
  void stepsShouldBeThoseOfTheReferenceInFloat64() {
    for (boolean nesterov : new boolean[] {false, true}) {
      for (int period : new int[] {1, 3}) {
        Muon muon = muon(0.9, nesterov, period);
        List<double[]> gradients = new ArrayList<>();
        Float64Vector x = Float64Vector.zeros(LAYOUT.length());
        Float64Vector g = Float64Vector.zeros(LAYOUT.length());
        List<FlatVector> moments =
            List.of(Float64Vector.zeros(LAYOUT.length()), Float64Vector.zeros(LAYOUT.length()));
        InnerOptimizer.Step step = muon.inFloat64(LAYOUT, x, g, moments);
        for (int i = 1; i <= 5; i++) {
          gradients.add(gradient(LAYOUT));
          g.copyFrom(Float64Vector.of(gradients.getLast()));
          step.apply(0.01, i, 0.5);
        }
        double[] trained = train(muon, LAYOUT, gradients);
        for (int i = 0; i < trained.length; i++) {
          assertThat(trained[i])
              .as("nesterov %s, period %d, element %d", nesterov, period, i)
              .isCloseTo(x.get(i), within(1e-5));
        }
      }
    }
  }

  @Test
  void otherTensorsShouldTakeTheStepsOfAdamW() {
    List<double[]> gradients = List.of(gradient(LAYOUT), gradient(LAYOUT), gradient(LAYOUT));
    double[] muon = train(muon(0.95, false, 5), LAYOUT, gradients);
    double[] adamW = train(AdamW.withDefaults(0.1), LAYOUT, gradients);
    for (String name : List.of("embedding", "bias", "output")) {
      TensorSpec t = LAYOUT.get(name);
      for (int i = (int) t.offset(); i < t.offset() + t.size(); i++) {
        assertThat(muon[i]).as("%s[%d]", name, i - t.offset()).isEqualTo(adamW[i]);
      }
    }
  }

  /** A gradient U·diag(s)·Vᵀ must give a step along U·diag(s′)·Vᵀ with all s′ near 1. */
  @Test
  void stepsShouldKeepSingularVectorsAndHaveSingularValuesNearOne() {
    for (int[] shape : new int[][] {{24, 24}, {12, 40}, {40, 12}}) {
      int rows = shape[0];
      int columns = shape[1];
      int rank = Math.min(rows, columns);
      double[][] u = orthogonal(rows);
      double[][] v = orthogonal(columns);
      Layout layout = Layout.builder().add("weight", rows, columns).hidden().build();
      double[] g = new double[Math.toIntExact(layout.length())];
      for (int k = 0; k < rank; k++) {
        double s = 30 * Math.pow(0.01, (double) k / (rank - 1));
        for (int i = 0; i < rows * columns; i++) {
          g[i] += s * u[i / columns][k] * v[i % columns][k];
        }
      }
      double[] x = train(muon(0.95, false, 1), layout, List.of(g));
      double length = 0.01 * Muon.Scale.AS_ADAMW.of(rows, columns);
      for (int k = 0; k < rank; k++) {
        for (int l = 0; l < rank; l++) {
          double s = 0;
          for (int i = 0; i < rows * columns; i++) {
            s -= u[i / columns][k] * x[i] * v[i % columns][l] / length;
          }
          if (k == l) {
            assertThat(s).as("%dx%d, value %d", rows, columns, k).isBetween(0.6, 1.2);
          } else {
            assertThat(s).as("%dx%d, %d and %d", rows, columns, k, l).isCloseTo(0, within(1e-3));
          }
        }
      }
    }
  }

  /** A random reflection. */
  private double[][] orthogonal(int n) {
    double[] w = random.doubles(n, -1, 1).toArray();
    double square = 0;
    for (double x : w) {
      square += x * x;
    }
    double[][] q = new double[n][n];
    for (int i = 0; i < n; i++) {
      for (int j = 0; j < n; j++) {
        q[i][j] = (i == j ? 1 : 0) - 2 * w[i] * w[j] / square;
      }
    }
    return q;
  }

  /** Most of its singular values are 0, where float32 leaves small ones of either sign. */
  @Test
  void aRankOneGradientShouldGiveAFiniteStepWithMaxIterations() {
    Layout layout = Layout.builder().add("weight", 300, 300).hidden().build();
    double[] a = random.doubles(300, -1, 1).toArray();
    double[] b = random.doubles(300, -1, 1).toArray();
    double[] g = new double[Math.toIntExact(layout.length())];
    for (int i = 0; i < 90_000; i++) {
      g[i] = a[i / 300] * b[i % 300];
    }
    Muon muon =
        new Muon(
            0.95,
            false,
            NewtonSchulz.standard(NewtonSchulz.MAX_ITERATIONS),
            (rows, columns) -> 1,
            0,
            1,
            AdamW.withDefaults(0));
    double norm = 0;
    for (double x : train(muon, layout, List.of(g))) {
      norm += x * x / 1e-4;
    }
    assertThat(Math.sqrt(norm)).isBetween(0.6, 1.3);
  }

  @Test
  void aGradientOfZeroShouldOnlyDecayTheWeights() {
    double[] g = gradient(LAYOUT);
    double[] zero = new double[g.length];
    double[] one = train(muon(0, false, 1), LAYOUT, List.of(g));
    double[] two = train(muon(0, false, 1), LAYOUT, List.of(g, zero));
    TensorSpec t = LAYOUT.get("wide");
    for (int i = (int) t.offset(); i < t.offset() + t.size(); i++) {
      assertThat(two[i]).isCloseTo(one[i] * (1 - 0.01 * 0.1), within(1e-9));
    }
  }

  @Test
  void shouldBeFoundByItsNameAndTakeItsOptions() {
    InnerOptimizerProvider provider = Methods.of(InnerOptimizerProvider.class).get("muon");
    Map<String, ?> given =
        Map.of("momentum", 0.8, "iterations", 3, "period", 1, "weight-decay", 0.2, "beta2", 0.9);
    assertThat(provider.create(OptionValues.of(provider.methodInfo().options(), given)))
        .isEqualTo(
            new Muon(
                0.8,
                false,
                NewtonSchulz.standard(3),
                Muon.Scale.AS_ADAMW,
                0.2,
                1,
                new AdamW(0.9, 0.9, 1e-8, 0.2, true)));
  }
}
