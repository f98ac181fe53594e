package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Other vector widths: run with -XX:MaxVectorSize=16 or 32. */
class WeightKernelsTest {
  /** Replay: -Destafette.seed=N. */
  private static final long SEED = Long.getLong("estafette.seed", 20_261_226L);

  private static final int GUARD = 64;

  private final Random random = new Random(SEED);
  private final Arena arena = Arena.ofConfined();

  @AfterEach
  void close() {
    arena.close();
  }

  /** An odd address, with bytes after the end that {@link #read} includes. */
  private long space(long bytes) {
    return arena.allocate(1 + bytes + GUARD, 64).fill((byte) 0x55).address() + 1;
  }

  private static byte[] read(long address, long bytes) {
    return RawMemory.ALL.asSlice(address, bytes + GUARD).toArray(JAVA_BYTE);
  }

  private static int[] lengths(WeightFormat format) {
    return format.block() == 1 ? new int[] {0, 1, 31, 32, 77, 576} : new int[] {0, 32, 96, 576};
  }

  private long stored(WeightFormat format, int n) {
    long weights = space(format.bytes(n));
    WeightKernelsScalar.store(format, Numbers.random(arena, random, n), weights, n);
    return weights;
  }

  @ParameterizedTest
  @EnumSource
  void conversionsShouldGiveTheBytesOfThePlainLoops(WeightFormat format) {
    for (int n : lengths(format)) {
      long weights = stored(format, n);
      long actual = space(4L * n);
      long expected = space(4L * n);
      WeightKernels.toBfloat16(format, weights, actual, n);
      WeightKernelsScalar.toBfloat16(format, weights, expected, n);
      assertThat(read(actual, 2L * n)).as("seed %d", SEED).isEqualTo(read(expected, 2L * n));
      WeightKernels.widen(format, weights, actual, n);
      WeightKernelsScalar.widen(format, weights, expected, n);
      assertThat(read(actual, 4L * n)).as("seed %d", SEED).isEqualTo(read(expected, 4L * n));
    }
  }

  @Test
  void everyFloat16ShouldBeWidenedExactly() {
    int n = 1 << 16;
    MemorySegment halves = arena.allocate(2L * n);
    float[] expected = new float[n];
    for (int i = 0; i < n; i++) {
      halves.setAtIndex(JAVA_SHORT_UNALIGNED, i, (short) i);
      expected[i] = Float.float16ToFloat((short) i);
    }
    long wide = space(4L * n);
    WeightKernels.widen(WeightFormat.FLOAT16, halves.address(), wide, n);
    assertThat(Numbers.read(wide, n)).isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource
  void storingShouldGiveTheBytesOfTheQuantizerEvenForTiesAndTinyBlocks(WeightFormat format) {
    float[] x = new float[32 * 400];
    for (int i = 0; i < x.length; i++) {
      int block = i / 32;
      x[i] =
          switch (block % 5) {
            case 0 -> (float) Math.scalb(random.nextGaussian(), block / 2 - 155);
            case 1 -> random.nextInt(5) - 2;
            case 2 -> i % 32 == 7 ? 127 : (random.nextInt(509) - 254) / 2f;
            case 3 -> i % 32 == 9 ? -127 : Math.nextDown(random.nextInt(4) + 0.5f);
            default -> block % 2 == 0 ? -0f : -random.nextFloat();
          };
    }
    long from = Numbers.of(arena, x);
    long bytes = format.bytes(x.length);
    long actual = space(bytes);
    long expected = space(bytes);
    WeightKernels.store(format, from, actual, x.length);
    WeightKernelsScalar.store(format, from, expected, x.length);
    assertThat(read(actual, bytes)).as("seed %d", SEED).isEqualTo(read(expected, bytes));
  }

  @ParameterizedTest
  @EnumSource
  void dotProductsShouldMatchThePlainLoopsHoweverTheRowsAreDivided(WeightFormat format) {
    int rows = 11;
    for (int columns : lengths(format)) {
      long weights = stored(format, rows * columns);
      long x = Numbers.random(arena, random, columns);
      long actual = space(4L * rows);
      long other = space(4L * rows);
      long arranged = WeightKernels.arrange(format, x, columns, space(4L * columns));
      WeightKernels.dotRows(format, weights, rows, columns, arranged, actual);
      WeightKernelsScalar.dotRows(format, weights, rows, columns, x, other);
      assertThat(Numbers.read(actual, rows))
          .as("seed %d, %d columns", SEED, columns)
          .containsExactly(Numbers.read(other, rows), within(2e-4f));

      WeightKernels.dotRows(format, weights, 1, columns, arranged, other);
      WeightKernels.dotRows(
          format, weights + format.bytes(columns), rows - 1, columns, arranged, other + 4);
      assertThat(read(other, 4L * rows)).isEqualTo(read(actual, 4L * rows));
    }
  }

  @ParameterizedTest
  @EnumSource
  void sumsOfRowsShouldGiveTheBytesOfThePlainLoops(WeightFormat format) {
    int rows = 7;
    for (int columns : lengths(format)) {
      long weights = stored(format, rows * (columns + 32));
      long stride = format.bytes(columns + 32);
      long x = Numbers.random(arena, random, rows);
      long actual = space(4L * columns);
      long expected = space(4L * columns);
      WeightKernels.sumRows(format, weights, stride, rows, columns, x, actual);
      WeightKernelsScalar.sumRows(format, weights, stride, rows, columns, x, expected);
      assertThat(read(actual, 4L * columns))
          .as("seed %d, %d columns", SEED, columns)
          .isEqualTo(read(expected, 4L * columns));
    }
  }
}
