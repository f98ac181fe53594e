package org.estafette.device;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.estafette.kernel.ComputeThreads;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.DynamicTest;

/** Runs operations on several numbers of threads, and compares them with the undivided kernel. */
abstract class SharedOperations {
  static final int ROWS = 601;
  static final int WIDTH = 136;
  static final int N = ROWS * WIDTH;
  static final int LENGTH = 2 * N;
  static final int VECTORS = 9;

  final Device cpu = Devices.open("cpu");
  final Float32Vector memory = Float32Vector.allocate((long) VECTORS * LENGTH);
  final float[] start = new float[VECTORS * LENGTH];
  final DeviceVector[] v = new DeviceVector[VECTORS];
  final Float32Vector[] f = new Float32Vector[VECTORS];
  final long[] a = new long[VECTORS];
  final Map<String, Operation> operations = new LinkedHashMap<>();

  /** Results that are numbers. */
  final double[] numbers = new double[9];

  /**
   * @param undivided does the same without the pool
   * @param tolerance relative to the largest value that differs, for sums in another order
   */
  record Operation(Runnable shared, Runnable undivided, double tolerance) {}

  SharedOperations() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < start.length; i++) {
      start[i] = random.nextFloat(-1, 1);
    }
    // Vector 7 has variances, and vector 8 tokens, many of them equal.
    for (int i = 0; i < LENGTH; i++) {
      start[7 * LENGTH + i] = Math.abs(start[7 * LENGTH + i]);
      start[8 * LENGTH + i] = Float.intBitsToFloat(random.nextInt(WIDTH));
    }
    for (int i = 0; i < VECTORS; i++) {
      a[i] = memory.address() + 4L * i * LENGTH;
      v[i] = new DeviceVector(a[i], LENGTH);
      f[i] = Float32Vector.wrap(memory.segment().asSlice(4L * i * LENGTH, 4L * LENGTH));
    }
  }

  void exact(String name, Runnable shared, Runnable undivided) {
    operations.put(name, new Operation(shared, undivided, 0));
  }

  void close(String name, Runnable shared, Runnable undivided) {
    operations.put(name, new Operation(shared, undivided, 1e-5));
  }

  float[] result(Runnable operation) {
    memory.segment().copyFrom(MemorySegment.ofArray(start));
    Arrays.fill(numbers, 0);
    operation.run();
    float[] result = new float[start.length + numbers.length];
    MemorySegment.copy(memory.segment(), JAVA_FLOAT, 0, result, 0, start.length);
    for (int i = 0; i < numbers.length; i++) {
      result[start.length + i] = (float) numbers[i];
    }
    return result;
  }

  Stream<DynamicTest> tests() {
    return operations.entrySet().stream()
        .map(e -> DynamicTest.dynamicTest(e.getKey(), () -> check(e.getValue())));
  }

  void check(Operation operation) {
    int[] handOvers = {0};
    float[] expected;
    try (var _ =
        ComputeThreads.redirect((work, count, grain) -> {
          handOvers[0]++;
          for (long from = (count - 1) / grain * grain; from >= 0; from -= grain) {
            work.run(from, Math.min(count, from + grain));
          }
        })) {
      expected = result(operation.shared());
    }
    double[] expectedNumbers = numbers.clone();
    assertThat(handOvers[0]).as("hand-overs").isPositive();
    for (int threads : new int[] {1, 2, 3, 7}) {
      try (var _ = ComputeThreads.use(threads)) {
        assertThat(Arrays.mismatch(result(operation.shared()), expected))
            .as("first difference with %d threads", threads)
            .isEqualTo(-1);
        assertThat(numbers).isEqualTo(expectedNumbers);
      }
    }
    float[] undivided = result(operation.undivided());
    if (operation.tolerance() == 0) {
      assertThat(Arrays.mismatch(expected, undivided)).as("first difference").isEqualTo(-1);
      return;
    }
    double change = 0;
    double difference = 0;
    for (int i = 0; i < expected.length; i++) {
      if (expected[i] != undivided[i]) {
        change = Math.max(change, Math.abs(undivided[i]));
        difference = Math.max(difference, Math.abs(expected[i] - undivided[i]));
      }
    }
    assertThat(difference).isLessThanOrEqualTo(operation.tolerance() * Math.max(1, change));
  }

  void copy(long from, long to, long elements) {
    long base = memory.address();
    MemorySegment.copy(memory.segment(), from - base, memory.segment(), to - base, 4 * elements);
  }

  static void each(int count, IntConsumer action) {
    for (int i = 0; i < count; i++) {
      action.accept(i);
    }
  }

  /** Rows {@code first} … of a vector. */
  DeviceVector from(int vector, int first, int width) {
    return v[vector].from((long) first * width);
  }

  /** One sequence and its gradient by the definition, with the vectors of {@link #addAttention}. */
  void plainAttention(AttentionShape s, int row, int unused) {
    int ld = s.inputWidth();
    double scale = 1 / Math.sqrt(s.headWidth());
    double[] gradient = new double[s.tokens() * ld];
    int in = LENGTH + row * ld;
    for (int i = unused; i < s.tokens(); i++) {
      for (int h = 0; h < s.heads(); h++) {
        int q = i * ld + h * s.headWidth();
        int k = s.width() + h / s.group() * s.headWidth();
        int value = k + s.keyWidth();
        int out = (row + i) * s.width() + h * s.headWidth();
        int dOut = 5 * LENGTH + out;
        int first = Math.max(0, i + 1 - s.window());
        double[] p = new double[i + 1];
        double[] dp = new double[i + 1];
        double sum = 0;
        double mean = 0;
        for (int j = first; j <= i; j++) {
          p[j] = Math.exp(scale * dot(in + q, in + j * ld + k, s.headWidth()));
          dp[j] = dot(dOut, in + j * ld + value, s.headWidth());
          sum += p[j];
          mean += p[j] * dp[j];
        }
        for (int d = 0; d < s.headWidth(); d++) {
          double result = 0;
          for (int j = first; j <= i; j++) {
            double dScore = scale * p[j] / sum * (dp[j] - mean / sum);
            result += p[j] / sum * start[in + j * ld + value + d];
            gradient[j * ld + value + d] += p[j] / sum * start[dOut + d];
            gradient[j * ld + k + d] += dScore * start[in + q + d];
            gradient[q + d] += dScore * start[in + j * ld + k + d];
          }
          f[0].set(out + d, result);
        }
      }
    }
    each(gradient.length, i -> f[2].set((long) row * ld + i, gradient[i]));
  }

  double dot(int x, int y, int count) {
    double sum = 0;
    for (int i = 0; i < count; i++) {
      sum += (double) start[x + i] * start[y + i];
    }
    return sum;
  }

  /** Calls an action for parts of a vector that are too short to be divided, and sums its bytes. */
  static long inParts(int size, Part action) {
    long bytes = 0;
    for (int from = 0; from < LENGTH; from += size) {
      bytes += action.write(from, Math.min(size, LENGTH - from), bytes);
    }
    return bytes;
  }

  interface Part {
    long write(int from, int length, long at);
  }

  static void inOnePiece(Runnable operation) {
    try (var _ = ComputeThreads.redirect((work, count, grain) -> work.run(0, count))) {
      operation.run();
    }
  }

  /** What follows the written bytes is undefined. */
  void clearAfter(long bytes) {
    numbers[0] = (double) bytes;
    f[2].segment().asSlice(bytes).fill((byte) 0);
  }
}
