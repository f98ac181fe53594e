package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class TiledProductTest {
  private static final int PADDING = 3;

  /**
   * Few rows; pairs; a batch; few tiles; many; several slabs of A in depth, and in rows; narrow
   * ones; none.
   */
  private static final int[][] SHAPES = {
    {1, 700, 300},
    {3, 41, 47},
    {5, 701, 128},
    {19, 101, 1601},
    {41, 81, 47},
    {530, 600, 90},
    {600, 33, 4000},
    {2500, 40, 1000},
    {512, 16, 576},
    {16, 576, 512},
    {7, 9, 0}
  };

  private final Arena arena = Arena.ofShared();
  private final SplittableRandom random = new SplittableRandom(16);

  enum Mode {
    FLOAT32,
    EMULATED,
    BFLOAT16;

    TileGemm open() {
      Gemm gemm = GemmProviders.get();
      assumeTrue(
          this != BFLOAT16 || (gemm instanceof GemmOneDnn && GemmBfloat16.acceptsNarrow()),
          "needs AVX-512");
      return this == FLOAT32 ? TileGemm.of(gemm) : new GemmBfloat16(gemm, this == BFLOAT16);
    }
  }

  @AfterEach
  void free() {
    arena.close();
  }

  @ParameterizedTest
  @EnumSource
  void productsShouldBeThoseOfTheRoundedOperandsWithAnyNumberOfThreads(Mode mode) throws Exception {
    TileGemm gemm = mode.open();
    for (int[] shape : SHAPES) {
      int m = shape[0];
      int n = shape[1];
      int k = shape[2];
      for (int form = 0; form < 8; form++) {
        boolean transA = (form & 1) != 0;
        boolean transB = (form & 2) != 0;
        boolean add = form > 3;
        int lda = (transA ? m : k) + PADDING;
        int ldb = transB ? k + m % 2 * form / 4 : n + PADDING;
        int ldc = n + PADDING;
        float[] a = numbers((transA ? k : m) * lda);
        float[] b = numbers((transB ? n : k) * ldb);
        float[] start = numbers(m * ldc);
        long left = address(a);
        long right = address(b);
        boolean rounds = mode != Mode.FLOAT32 && Math.min(m, Math.min(n, k)) >= 32;

        float[] c =
            onThreads(
                start,
                to ->
                    TiledProduct.multiply(
                        gemm, transA, transB, m, n, k, left, lda, right, ldb, add, to, ldc));

        long x = address(rounds ? rounded(a) : a);
        long y = address(rounds ? rounded(b) : b);
        MemorySegment expected = arena.allocateFrom(JAVA_FLOAT, start);
        if (k > 0) {
          GemmProviders.get()
              .sgemm(
                  transA, transB, m, n, k, 1, x, lda, y, ldb, add ? 1 : 0, expected.address(), ldc);
        } else if (!add) {
          for (int i = 0; i < m; i++) {
            expected.asSlice(4L * i * ldc, 4L * n).fill((byte) 0);
          }
        }
        // Operands that were not rounded would be off by fifty times as much.
        assertArrayEquals(
            expected.toArray(JAVA_FLOAT),
            c,
            tolerance(k),
            Arrays.toString(shape) + " in form " + form);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "FLOAT32, 1",
    "FLOAT32, 3",
    "FLOAT32, 70",
    "EMULATED, 70",
    "BFLOAT16, 2",
    "BFLOAT16, 70",
    "BFLOAT16, 71"
  })
  void stackedWeightsShouldMultiplyLikeTheirWidenedCopy(Mode mode, int m) throws Exception {
    TileGemm gemm = mode.open();
    int columns = 1440;
    int[] heights = {300, 33, 411, 64, 700};
    int rows = Arrays.stream(heights).sum();
    WeightRows stack = new WeightRows(heights.length);
    for (WeightFormat format : WeightFormat.values()) {
      int size = heights[format.ordinal()] * columns;
      // Files need not align their tensors.
      long stored = arena.allocate(format.bytes(size) + 1).address() + m % 2;
      WeightKernels.store(format, address(numbers(size)), stored, size);
      stack.set(format.ordinal(), format, stored, heights[format.ordinal()], columns);
    }
    long wide = arena.allocate(JAVA_FLOAT, (long) rows * columns).address();
    for (int r = 0; r < rows; r++) {
      stack.widen(r, wide + 4L * r * columns, columns);
    }
    for (int form = 0; form < 4; form++) {
      boolean transposed = (form & 1) != 0;
      boolean add = form > 1;
      int n = transposed ? rows : columns;
      int k = transposed ? columns : rows;
      long a = address(numbers(m * k));
      float[] start = numbers(m * n);

      float[] c =
          onThreads(
              start,
              to -> TiledProduct.multiply(gemm, transposed, m, n, k, a, k, stack, add, to, n));

      float[] expected =
          onThreads(
              start,
              to ->
                  TiledProduct.multiply(
                      gemm, false, transposed, m, n, k, a, k, wide, columns, add, to, n));
      assertArrayEquals(expected, c, tolerance(k), "form " + form);
    }
  }

  @Test
  void tilesShouldCoverTheResultOnceAndKeepBlocksWhole() {
    Tiles tiles = new Tiles();
    for (int round = 0; round < 300; round++) {
      int m = random.nextInt(1, 1500);
      int n = 32 * random.nextInt(1, 90);
      tiles.divide(m, n, random.nextInt(1, 4000), 32);
      long area = 0;
      for (int t = 0; t < tiles.count(); t++) {
        assertThat(tiles.firstColumn(t) % 32).isZero();
        assertThat(tiles.firstRow(t) + tiles.rows(t)).isLessThanOrEqualTo(m);
        assertThat(tiles.columns(t)).isBetween(0, Tiles.MAX_COLUMNS);
        area += (long) tiles.rows(t) * tiles.columns(t);
      }
      assertThat(area).as("%d × %d", m, n).isEqualTo((long) m * n);
    }
  }

  /** The result of a product, after checking that three threads give the same bits as one. */
  private float[] onThreads(float[] start, LongConsumer product) {
    MemorySegment alone = arena.allocateFrom(JAVA_FLOAT, start);
    MemorySegment shared = arena.allocateFrom(JAVA_FLOAT, start);
    try (var _ = ComputeThreads.use(1)) {
      product.accept(alone.address());
    }
    try (var _ = ComputeThreads.use(3)) {
      product.accept(shared.address());
    }
    assertThat(shared.mismatch(alone)).isEqualTo(-1);
    return alone.toArray(JAVA_FLOAT);
  }

  private static float tolerance(int k) {
    return 1e-5f * (float) Math.sqrt(k);
  }

  private long address(float[] values) {
    return arena.allocateFrom(JAVA_FLOAT, values).address();
  }

  private static float[] rounded(float[] values) {
    float[] rounded = new float[values.length];
    for (int i = 0; i < values.length; i++) {
      rounded[i] = Float.intBitsToFloat(Bfloat16.bits(values[i]));
    }
    return rounded;
  }

  private float[] numbers(int count) {
    float[] values = new float[count];
    for (int i = 0; i < count; i++) {
      values[i] = random.nextFloat(-1, 1);
    }
    return values;
  }
}
