package org.estafette.bench.gpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.device.AttentionShape;
import org.estafette.device.ComputePrecision;
import org.estafette.device.CpuDevice;
import org.estafette.device.DecoderOps;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.kernel.GemmProviders;
import org.estafette.kernel.RowKernels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The gradients of the decoder's operations against central differences of the operations
 * themselves: of Σ weight·out along a random direction.
 */
class DecoderGradientsTest {
  private static final long SEED = 20261223;
  private static final float EPSILON = 1e-5f;

  private record Target(String name, Supplier<Device> open) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Target> targets() {
    return Stream.of(
        new Target("CPU", () -> Devices.open("cpu")),
        new Target("CPU, scalar", () -> new CpuDevice(GemmProviders.get(), RowKernels.scalar())),
        new Target(
            "emulated GPU", () -> EmulatedGpuTest.emulation(0).open(ComputePrecision.FLOAT32)));
  }

  /** An operation: its result, followed by the gradients of its inputs. */
  @FunctionalInterface
  private interface Operation {
    /**
     * @param in the inputs
     * @param d gradient of the result
     */
    List<DeviceVector> run(Side side, DeviceVector[] in, DeviceVector d);
  }

  @ParameterizedTest
  @MethodSource("targets")
  @Tag("nightly")
  void shouldFollowTheOperations(Target target) {
    try (Device device = target.open().get()) {
      for (int[] size : new int[][] {{3, 20}, {5, 33}}) {
        int r = size[0];
        int c = size[1];
        check("RMS norm", device, r * c, norm(r, c), r * c, r * c, c);
        check("SwiGLU", device, r * c, gates(r, c, false), 2 * r * c);
        check("GeGLU", device, r * c, gates(r, c, true), 2 * r * c);
      }
      check("lookup", device, 7 * 6, lookup(new int[] {1, 4, 1, 0, 3, 1, 1}, 6), 5 * 6);
      check("heads", device, 5 * 3 * 10, heads(5, 2, 10, 1), 5 * 3 * 10, 10);
      for (AttentionShape s :
          List.of(
              new AttentionShape(2, 9, 4, 6, 2, 100),
              new AttentionShape(1, 70, 2, 8, 1, 5),
              new AttentionShape(2, 133, 2, 4, 2, 70))) {
        check(s.toString(), device, s.rows() * s.width(), attention(s), s.rows() * s.inputWidth());
      }
    }
  }

  private static Operation norm(int rows, int width) {
    return (side, in, d) -> {
      DecoderOps ops = side.device.decoder();
      int n = rows * width;
      DeviceVector out = side.empty(n);
      DeviceVector sum = side.empty(n);
      DeviceVector rstd = side.empty(rows);
      ops.residualRmsNorm(out, sum, rstd, in[0], in[1], in[2], rows, width, EPSILON);
      DeviceVector dIn = side.empty(n);
      DeviceVector dGamma = side.of(new float[width]);
      ops.rmsNormBackward(dIn, dGamma, d, sum, rstd, in[2], rows, width, false);
      return List.of(out, dIn, dIn, dGamma);
    };
  }

  private static Operation gates(int rows, int width, boolean gelu) {
    return (side, in, d) -> {
      DeviceVector out = side.empty((long) rows * width);
      if (gelu) {
        side.device.decoder().geGlu(out, in[0], rows, width);
      } else {
        side.device.decoder().swiGlu(out, in[0], rows, width);
      }
      side.device.decoder().swiGluBackward(in[0], d, rows, width);
      return List.of(out, in[0]);
    };
  }

  private static Operation lookup(int[] tokens, int width) {
    return (side, in, d) -> {
      DeviceVector out = side.empty((long) tokens.length * width);
      DeviceVector dTable = side.of(new float[(int) in[0].length()]);
      side.device.decoder().lookup(out, side.of(tokens), in[0], tokens.length, width);
      side.device.decoder().lookupBackward(dTable, side.of(tokens), d, tokens.length, width);
      return List.of(out, dTable);
    };
  }

  /** Norm and rotation of the first heads of a row; the others stay. */
  private static Operation heads(int rows, int heads, int width, int others) {
    float[] angles = new float[3 * width];
    for (int i = 0; i < angles.length; i++) {
      // Cosines and sines need not belong together for the gradient to hold.
      angles[i] = (float) Math.cos(i);
    }
    int rowWidth = (heads + others) * width;
    return (side, in, d) -> {
      DecoderOps ops = side.device.decoder();
      DeviceVector kept = side.empty((long) rows * heads * width);
      DeviceVector rstd = side.empty((long) rows * heads);
      DeviceVector table = side.of(angles);
      DeviceVector dGamma = side.of(new float[width]);
      ops.headNorm(in[0], kept, rstd, in[1], rows, rowWidth, heads, width, EPSILON);
      ops.rotate(in[0], table, rows, 3, rowWidth, heads, width, false);
      ops.rotate(d, table, rows, 3, rowWidth, heads, width, true);
      ops.headNormBackward(d, dGamma, kept, rstd, in[1], rows, rowWidth, heads, width);
      return List.of(in[0], d, dGamma);
    };
  }

  private static Operation attention(AttentionShape s) {
    return (side, in, d) -> {
      DeviceVector out = side.empty((long) s.rows() * s.width());
      DeviceVector kept = side.empty(side.device.attentionKept(s));
      DeviceVector scratch = side.empty(side.device.attentionScratch(s));
      DeviceVector dQkv = side.empty(in[0].length());
      side.device.attention(out, kept, in[0], s);
      side.device.attentionBackward(dQkv, d, out, kept, in[0], scratch, s);
      return List.of(out, dQkv);
    };
  }

  private static void check(String name, Device device, int outs, Operation op, int... sizes) {
    Random random = new Random(SEED);
    float[] weights = normal(random, outs);
    List<float[]> inputs = new ArrayList<>();
    List<float[]> directions = new ArrayList<>();
    for (int size : sizes) {
      inputs.add(normal(random, size));
      directions.add(normal(random, size));
    }
    List<float[]> at = results(device, op, inputs, directions, 0, weights);
    for (int i = 0; i < sizes.length; i++) {
      List<float[]> only = new ArrayList<>();
      for (int j = 0; j < sizes.length; j++) {
        only.add(j == i ? directions.get(j) : new float[sizes[j]]);
      }
      double step = 2e-3;
      double up = dot(weights, results(device, op, inputs, only, step, weights).getFirst());
      double down = dot(weights, results(device, op, inputs, only, -step, weights).getFirst());
      double expected = dot(at.get(i + 1), directions.get(i));
      double size = Math.sqrt(dot(at.get(i + 1), at.get(i + 1)) * sizes[i]);
      assertThat((up - down) / (2 * step))
          .as("%s, input %d on %s, seed=%d", name, i, device.name(), SEED)
          .isCloseTo(expected, within(1e-3 * size + 0.01));
    }
  }

  private static List<float[]> results(
      Device device,
      Operation op,
      List<float[]> inputs,
      List<float[]> directions,
      double step,
      float[] d) {
    try (Side side = new Side(device)) {
      DeviceVector[] in = new DeviceVector[inputs.size()];
      for (int i = 0; i < in.length; i++) {
        float[] x = inputs.get(i).clone();
        for (int j = 0; j < x.length; j++) {
          x[j] += (float) (step * directions.get(i)[j]);
        }
        in[i] = side.of(x);
      }
      op.run(side, in, side.of(d)).forEach(side::result);
      return side.results();
    }
  }

  private static float[] normal(Random random, int count) {
    float[] values = new float[count];
    for (int i = 0; i < count; i++) {
      values[i] = (float) random.nextGaussian();
    }
    return values;
  }

  private static double dot(float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += (double) a[i] * b[i];
    }
    return sum;
  }
}
