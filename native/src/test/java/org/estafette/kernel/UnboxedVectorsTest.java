package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An operation that the processor lacks gives right results, but allocates an object for each
 * vector and is many times slower. These kernels have the operations that processors differ in.
 * What the JIT inlines depends on its flags and on what ran before, so dev/junit.sh gives this
 * class a JVM of its own, with the flags of users.
 */
@Tag("nightly")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class UnboxedVectorsTest {
  static final int N = 2048;

  /** Codecs allocate a few small arrays in a call; a boxed loop allocates at least 10 kB. */
  private static final long ALLOWED_BYTES = 1024;

  /** How long to wait for the JIT, which may be emulated. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** All inputs and outputs. */
  static final MemorySegment MEMORY = Arena.global().allocate(4 * 4L * N, 64);

  static Stream<Named<Runnable>> kernels() {
    long x = MEMORY.address();
    long y = x + 4L * N;
    long out = y + 4L * N;
    RowKernels rows = RowKernels.best();
    return Stream.of(
        kernel("partial vectors", () -> rows.addBias(out, y, N / 19, 19)),
        kernel("pairs of rows", () -> WeightKernelsVector.dotPair(x, N / 4, y, N, out)),
        kernel("GELU", () -> rows.biasGelu(out, y, x, N / 64, 64)),
        kernel("softmax", () -> rows.causalSoftmax(out, 19, N / 19, 19, 19, 1)),
        kernel("dot", () -> Lanes.set(out, (float) OuterKernels.best().dot(x, y, N))),
        kernel("finite", () -> Lanes.set(out, OuterKernels.best().isFinite(x, N) ? 1 : 0)));
  }

  static Stream<Named<Runnable>> quantizers() {
    long x = MEMORY.address();
    long y = x + 4L * N;
    long out = y + 4L * N;
    long packed = out + 4L * N;
    BinQuantizer bins = BinQuantizer.of(2);
    MemorySegment binned = MEMORY.asSlice(packed - x, bins.bytes(N));
    TopK topK = new TopK(N, 32, TopK.Levels.MEANS);
    return Stream.of(
        kernel("random rounding", () -> BlockQuantizer.of(8).quantize(x, N, 1)),
        // Before the next two: the JIT inlines less in a branch that it has found to be rare.
        kernel(
            "4 bits now and then",
            () -> {
              for (int i = 0; i < 200; i++) {
                roundTrip(BlockQuantizer.of(i == 0 ? 4 : 8), x, packed, out);
              }
            }),
        kernel("8 bits", () -> roundTrip(BlockQuantizer.of(8), x, packed, out)),
        kernel("4 bits", () -> roundTrip(BlockQuantizer.of(4), x, packed, out)),
        kernel(
            "2 bits",
            () -> {
              bins.encode(0, x, N, packed);
              bins.decode(binned, out, N);
            }),
        kernel("top k", () -> topK.encode(0, x, N, packed)),
        kernel("bfloat16", () -> roundTrip(WeightFormat.BFLOAT16, y, packed, out)),
        kernel("q8_0", () -> roundTrip(WeightFormat.Q8_0, y, packed, out)),
        kernel("q4_0", () -> roundTrip(WeightFormat.Q4_0, y, packed, out)));
  }

  private static Named<Runnable> kernel(String name, Runnable call) {
    return Named.of(name, call);
  }

  private static void roundTrip(BlockQuantizer codec, long x, long packed, long out) {
    codec.encode(0, x, N, packed);
    codec.unpack(packed, N, out);
  }

  private static void roundTrip(WeightFormat format, long x, long packed, long out) {
    WeightKernels.store(format, x, packed, N);
    WeightKernels.widen(format, packed, out, N);
    WeightKernels.dotRows(format, packed, 1, N, x, out);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("kernels")
  void aCompiledKernelKeepsItsVectorsInRegistersAndGivesTheSameBits(Runnable kernel) {
    assertUnboxed(kernel);
  }

  /** dev/nightly repeats this test without type profiles, which a busy JIT may not have in time. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("quantizers")
  void aCompiledQuantizerKeepsItsVectorsInRegistersAndGivesTheSameBits(Runnable quantizer) {
    assertUnboxed(quantizer);
  }

  static void assertUnboxed(Runnable kernel) {
    assertThat(BlockQuantizer.VECTORIZED).as("the kernels use vectors").isTrue();
    MemorySegment input =
        MemorySegment.ofArray(
            Numbers.read(Numbers.random(Arena.global(), new Random(1), 4 * N), 4 * N));
    MEMORY.copyFrom(input);
    kernel.run();
    int[] first = MEMORY.toArray(ValueLayout.JAVA_INT);

    long allocated = Long.MAX_VALUE;
    long start = System.nanoTime();
    while (allocated > ALLOWED_BYTES && System.nanoTime() - start < PATIENCE.toNanos()) {
      MEMORY.copyFrom(input);
      long before = THREADS.getCurrentThreadAllocatedBytes();
      kernel.run();
      allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    }
    assertThat(allocated).as("bytes that a call allocates").isLessThanOrEqualTo(ALLOWED_BYTES);
    assertThat(MEMORY.toArray(ValueLayout.JAVA_INT)).isEqualTo(first);
  }
}
