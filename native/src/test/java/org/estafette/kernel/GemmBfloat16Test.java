package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GemmBfloat16Test {
  private static final int PADDING = 3;

  private final Arena arena = Arena.ofConfined();
  private final SplittableRandom random = new SplittableRandom(16);

  @AfterEach
  void free() {
    arena.close();
  }

  @ParameterizedTest
  @CsvSource({
    "3f807fff, 3f80", "3f808000, 3f80", "3f808001, 3f81", "3f818000, 3f82", "bf818000, bf82",
    "80000000, 8000", "7f7fffff, 7f80", "ff800000, ff80", "7f800001, 7fc0", "ffffffff, 7fc0"
  })
  void roundingShouldGoToTheNearestEvenAndKeepNanInVectorsAndTheirRest(String given, String half) {
    int n = 35;
    int[] bits = new int[n];
    Arrays.fill(bits, Integer.parseUnsignedInt(given, 16));
    long from = arena.allocateFrom(JAVA_INT, bits).address();
    MemorySegment narrow = arena.allocate(ValueLayout.JAVA_SHORT, n);
    MemorySegment wide = arena.allocate(JAVA_INT, n);

    Bfloat16.narrow(from, narrow.address(), n);
    Bfloat16.round(from, wide.address(), n);

    int expected = Integer.parseInt(half, 16);
    assertThat(narrow.toArray(ValueLayout.JAVA_SHORT)).containsOnly((short) expected);
    assertThat(wide.toArray(JAVA_INT)).containsOnly(expected << 16);
  }

  @ParameterizedTest
  @CsvSource({"false, 2048", "false, 40", "true, 2048", "true, 40"})
  void productsShouldBeThoseOfTheRoundedOperands(boolean narrow, int tile) throws Exception {
    Gemm gemm = new GemmBfloat16(GemmOneDnn.open(), narrow, tile);
    assumeTrue(!narrow || OneDnnMatmul.acceptsBfloat16(), "needs AVX-512");
    for (int form = 0; form < 8; form++) {
      check(gemm, (form & 1) != 0, (form & 2) != 0, 41, 81, 47, form >> 2);
      check(gemm, (form & 1) != 0, (form & 2) != 0, 64, 32, 81, form >> 2);
    }
  }

  @Test
  void shapesShouldWorkAgainAfterTheirPrimitiveWasDropped() throws Exception {
    Gemm gemm = GemmBfloat16.of(GemmOneDnn.open()).orElseThrow();
    for (int i = 0; i < 280; i++) {
      check(gemm, false, false, 32 + i % 16, 32, 32 + i % 17, 0);
    }
  }

  private void check(Gemm gemm, boolean transA, boolean transB, int m, int n, int k, int beta) {
    int lda = (transA ? m : k) + PADDING;
    int ldb = (transB ? k : n) + PADDING;
    int ldc = n + PADDING;
    float[] a = numbers((transA ? k : m) * lda);
    float[] b = numbers((transB ? n : k) * ldb);
    float[] expected = numbers(m * ldc);
    MemorySegment c = arena.allocateFrom(JAVA_FLOAT, expected);
    for (int i = 0; i < m; i++) {
      for (int j = 0; j < n; j++) {
        double sum = beta * expected[i * ldc + j];
        for (int l = 0; l < k; l++) {
          sum +=
              rounded(a[transA ? l * lda + i : i * lda + l])
                  * rounded(b[transB ? j * ldb + l : l * ldb + j]);
        }
        expected[i * ldc + j] = (float) sum;
      }
    }

    long left = arena.allocateFrom(JAVA_FLOAT, a).address();
    long right = arena.allocateFrom(JAVA_FLOAT, b).address();
    gemm.sgemm(transA, transB, m, n, k, 1, left, lda, right, ldb, beta, c.address(), ldc);

    // Operands that were not rounded would be off by a hundred times as much.
    assertArrayEquals(
        expected, c.toArray(JAVA_FLOAT), 3e-5f, "transA=" + transA + " transB=" + transB);
  }

  private static double rounded(float value) {
    return Float.intBitsToFloat(Bfloat16.bits(value));
  }

  private float[] numbers(int count) {
    float[] values = new float[count];
    for (int i = 0; i < count; i++) {
      values[i] = random.nextFloat(-1, 1);
    }
    return values;
  }
}
