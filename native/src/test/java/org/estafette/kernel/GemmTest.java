package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GemmTest {
  private static final int[] SIZES = {1, 2, 3, 7, 8, 15, 16, 17, 31, 33, 64, 67};

  static Stream<Gemm> available() throws GemmUnavailableException {
    return Stream.concat(
        GemmProviders.all().stream().map(GemmProvider::gemm).filter(java.util.Objects::nonNull),
        Stream.of(GemmAccelerate.open(GemmPlatformsTest.openBlas())));
  }

  /**
   * How far rounding may move a float32 sum of k products, in whatever order a library adds them.
   * Each step errs by at most 2⁻²⁴ of the magnitude, and such errors add up like √k (Higham and
   * Mary, 2019). A term that is lost, or an operand in fewer bits, lies far outside.
   *
   * @param magnitude the sum of the terms' absolute values
   */
  private static double rounding(int k, double magnitude) {
    return (Math.sqrt(k) + 2) * 0x1p-24 * magnitude;
  }

  @ParameterizedTest
  @MethodSource("available")
  void shouldMatchTheReferenceForAllSizesTransposesAndStrides(Gemm gemm) {
    long seed = 20261120;
    Random random = new Random(seed);
    try (Arena arena = Arena.ofConfined()) {
      for (int round = 0; round < 200; round++) {
        int m = SIZES[random.nextInt(SIZES.length)];
        int n = SIZES[random.nextInt(SIZES.length)];
        int k = SIZES[random.nextInt(SIZES.length)];
        boolean ta = random.nextBoolean();
        boolean tb = random.nextBoolean();
        int lda = (ta ? m : k) + random.nextInt(3);
        int ldb = (tb ? k : n) + random.nextInt(3);
        int ldc = n + random.nextInt(3);
        float alpha = random.nextBoolean() ? 1f : -0.5f;
        float beta = new float[] {0f, 1f, 0.25f}[random.nextInt(3)];
        long a = Numbers.random(arena, random, (ta ? k : m) * lda);
        long b = Numbers.random(arena, random, (tb ? n : k) * ldb);
        long c = Numbers.random(arena, random, m * ldc);
        float[] before = Numbers.read(c, m * ldc);
        gemm.sgemm(ta, tb, m, n, k, alpha, a, lda, b, ldb, beta, c, ldc);
        for (int i = 0; i < m; i++) {
          for (int j = 0; j < ldc; j++) {
            double expected = before[i * ldc + j];
            double magnitude = 0;
            if (j < n) {
              magnitude = Math.abs(beta * expected);
              double sum = 0;
              for (int l = 0; l < k; l++) {
                double term =
                    (double) Lanes.get(a + 4L * (ta ? l * lda + i : i * lda + l))
                        * Lanes.get(b + 4L * (tb ? j * ldb + l : l * ldb + j));
                sum += term;
                magnitude += Math.abs(alpha * term);
              }
              expected = alpha * sum + beta * before[i * ldc + j];
            }
            assertThat((double) Lanes.get(c + 4L * (i * ldc + j)))
                .as(
                    "%s seed=%d round=%d m=%d n=%d k=%d ta=%s tb=%s beta=%s at (%d, %d)",
                    gemm.name(), seed, round, m, n, k, ta, tb, beta, i, j)
                .isCloseTo(expected, within(rounding(k, magnitude)));
          }
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("available")
  void shouldMatchTheReferenceWhenTheInnerDimensionIsSplit(Gemm gemm) {
    int[][] sizes = {
      {5, 1024, 385}, {3, 7, 513}, {6, 33, 257}, {2, 512, 1025}, {4, 1536, 384}, {17, 40, 300}
    };
    long seed = 20261121;
    Random random = new Random(seed);
    try (Arena arena = Arena.ofConfined()) {
      for (int[] size : sizes) {
        int m = size[0];
        int n = size[1];
        int k = size[2];
        // Large enough for either layout.
        long a = Numbers.random(arena, random, (m + 256) * (k + 256));
        long b = Numbers.random(arena, random, (n + 256) * (k + 256));
        float[] left = Numbers.read(a, (m + 256) * (k + 256));
        float[] right = Numbers.read(b, (n + 256) * (k + 256));
        for (int form = 0; form < 32; form++) {
          boolean ta = (form & 1) != 0;
          boolean tb = (form & 2) != 0;
          float beta = (form & 4) != 0 ? 1f : 0f;
          // Rows that are a multiple of 1 KiB apart may be copied first.
          int lda = (form & 8) != 0 ? Math.ceilDiv(ta ? m : k, 256) * 256 : (ta ? m : k) + 1;
          int ldb = (form & 16) != 0 ? Math.ceilDiv(tb ? k : n, 256) * 256 : (tb ? k : n) + 2;
          long c = Numbers.random(arena, random, m * n);
          float[] before = Numbers.read(c, m * n);
          gemm.sgemm(ta, tb, m, n, k, 1f, a, lda, b, ldb, beta, c, n);
          float[] seen = Numbers.read(c, m * n);
          double worst = 0;
          for (int i = 0; i < m; i++) {
            for (int j = 0; j < n; j++) {
              double sum = beta * before[i * n + j];
              double magnitude = Math.abs(sum);
              for (int l = 0; l < k; l++) {
                double term =
                    (double) left[ta ? l * lda + i : i * lda + l]
                        * right[tb ? j * ldb + l : l * ldb + j];
                sum += term;
                magnitude += Math.abs(term);
              }
              worst = Math.max(worst, Math.abs(seen[i * n + j] - sum) / rounding(k, magnitude));
            }
          }
          assertThat(worst)
              .as(
                  "error / allowed error: %s seed=%d m=%d n=%d k=%d ta=%s tb=%s beta=%s",
                  gemm.name(), seed, m, n, k, ta, tb, beta)
              .isBetween(0.0, 1.0);
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("available")
  void shouldNotReadCIfBetaIsZero(Gemm gemm) {
    try (Arena arena = Arena.ofConfined()) {
      long a = Numbers.of(arena, 2f);
      long c = Numbers.of(arena, Float.NaN);
      gemm.sgemm(false, false, 1, 1, 1, 1f, a, 1, a, 1, 0f, c, 1);
      assertThat(Lanes.get(c)).isEqualTo(4f);
    }
  }

  @ParameterizedTest
  @MethodSource("available")
  void shouldBeDeterministicAcrossThreads(Gemm gemm) throws Exception {
    try (Arena arena = Arena.ofShared();
        var threads = Executors.newFixedThreadPool(4)) {
      Random random = new Random(7);
      long a = Numbers.random(arena, random, 67 * 129);
      long b = Numbers.random(arena, random, 129 * 95);
      Callable<List<Float>> product =
          () -> {
            long c = arena.allocate(4L * 67 * 95, 64).address();
            gemm.sgemm(false, false, 67, 95, 129, 1f, a, 129, b, 95, 0f, c, 95);
            float[] values = Numbers.read(c, 67 * 95);
            return java.util.stream.IntStream.range(0, values.length)
                .mapToObj(i -> values[i])
                .toList();
          };
      List<Float> first = product.call();
      for (var future : threads.invokeAll(List.of(product, product, product, product))) {
        assertThat(future.get()).isEqualTo(first);
      }
    }
  }

  @Test
  void everyProviderShouldHaveAReason() {
    assertThat(GemmProviders.all()).allSatisfy(p -> assertThat(p.reason()).endsWith("."));
  }

  @Test
  void shouldSayWhyThePreferredProviderIsNotUsed(@TempDir Path dir) throws Exception {
    assertThat(GemmProviders.refusal(List.of(GemmProviders.all().getLast()))).isEmpty();
    String before = System.getProperty(NativeLibraries.CACHE_PROPERTY);
    Path file = Files.createFile(dir.resolve("no-folder"));
    System.setProperty(NativeLibraries.CACHE_PROPERTY, file.toString());
    try {
      GemmUnavailableException why =
          catchThrowableOfType(
              GemmUnavailableException.class, () -> NativeLibraries.extract("any", "any"));
      GemmProvider refused = new GemmProvider("onednn", null, String.valueOf(why.getMessage()));
      assertThat(GemmProviders.refusal(List.of(refused, GemmProviders.all().getLast())))
          .startsWith("matrix products are slower with java than with onednn: ")
          .contains(file.toString(), "-Destafette.cache=DIR");
    } finally {
      if (before == null) {
        System.clearProperty(NativeLibraries.CACHE_PROPERTY);
      } else {
        System.setProperty(NativeLibraries.CACHE_PROPERTY, before);
      }
    }
  }

  /** As in a container whose root file system is read-only. */
  @Test
  void librariesShouldBeLoadedWhereTheCacheCannotBeWritten(@TempDir Path dir) throws Exception {
    Path file = Files.createFile(dir.resolve("no-folder"));
    Path own;
    try (NativeLibraries.Folder folder =
        NativeLibraries.extract(file.resolve("any"), "org/estafette/kernel/GemmTest.class")) {
      own = folder.path();
      assertThat(own.resolve("GemmTest.class")).isNotEmptyFile();
      if (Platform.current().os() != Platform.Os.WINDOWS) {
        assertThat(Files.getPosixFilePermissions(own))
            .as("nobody else may put one there")
            .hasSize(3);
      }
    }
    assertThat(own).doesNotExist();
  }

  @Test
  void getShouldRejectUnknownProviders() {
    String before = System.getProperty(GemmProviders.PROPERTY);
    System.setProperty(GemmProviders.PROPERTY, "mkl");
    try {
      assertThatThrownBy(GemmProviders::get)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("estafette.gemm=mkl")
          .hasMessageContainingAll("onednn", "openblas", "java");
    } finally {
      if (before == null) {
        System.clearProperty(GemmProviders.PROPERTY);
      } else {
        System.setProperty(GemmProviders.PROPERTY, before);
      }
    }
  }
}
