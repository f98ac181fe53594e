package org.estafette.kernel;

import java.lang.invoke.MethodHandle;
import java.util.Optional;
import org.estafette.notice.Texts;
import org.estafette.platform.Libraries;

/**
 * Tiles in mixed precision: A and B are rounded to bfloat16, sums and C are float32. Processors and
 * libraries without bfloat16 multiply the rounded values in float32, which gives the same results
 * except for the summation order.
 */
public final class GemmBfloat16 implements TileGemm {
  // Constants of dnnl_types.h.
  private static final int ISA_AVX512 = 0x27;
  private static final int ISA_AVX512_BF16 = 0xe7;
  private static final int ISA_AMX = 0xfef;

  private final TileGemm exact;
  private final String provider;
  private final boolean narrow;

  /**
   * @param narrow whether operands are stored in two bytes, which needs {@link #acceptsNarrow}, or
   *     as rounded floats
   */
  GemmBfloat16(Gemm exact, boolean narrow) {
    this.exact = TileGemm.of(exact);
    this.provider = exact.name();
    this.narrow = narrow;
  }

  /** The mixed-precision form of a provider; empty unless the platform prefers that one. */
  public static Optional<GemmBfloat16> of(Gemm exact) {
    return of(exact, GemmProviders.preferred());
  }

  static Optional<GemmBfloat16> of(Gemm exact, Libraries.Blas preferred) {
    return exact.name().equals(GemmProviders.name(preferred))
        ? Optional.of(
            new GemmBfloat16(exact, exact instanceof GemmOneDnn && OneDnn.has(ISA_AVX512_BF16)))
        : Optional.empty();
  }

  /** Whether oneDNN multiplies bfloat16 here at all: with plain AVX-512 it does, slowly. */
  static boolean acceptsNarrow() {
    return OneDnn.has(ISA_AVX512);
  }

  /** Whether the processor has bfloat16 instructions, so that this is faster than float32. */
  public boolean accelerated() {
    return narrow;
  }

  @Override
  public String description() {
    if (!provider.equals(GemmOneDnn.NAME)) {
      return provider + " in bfloat16, emulated and slower than float32 (it has no such product)";
    }
    return "oneDNN's gemm in bfloat16, "
        + (narrow
            ? "with " + (OneDnn.has(ISA_AMX) ? "AMX" : "AVX512-BF16")
            : "emulated and slower than float32 (this processor has neither AVX512-BF16 nor AMX)");
  }

  @Override
  public boolean rounds() {
    return true;
  }

  @Override
  public TileGemm exact() {
    return exact;
  }

  @Override
  public int elementBytes() {
    return narrow ? Short.BYTES : Float.BYTES;
  }

  @Override
  public boolean reads(WeightFormat format) {
    return narrow && format == WeightFormat.BFLOAT16;
  }

  @Override
  public void convert(WeightFormat format, long from, long to, int n) {
    if (narrow) {
      WeightKernels.toBfloat16(format, from, to, n);
    } else {
      WeightKernels.widen(format, from, to, n);
      Bfloat16.round(to, to, n);
    }
  }

  @Override
  public void multiply(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      long a,
      int lda,
      long b,
      int ldb,
      boolean accumulate,
      long c,
      int ldc) {
    if (!narrow) {
      exact.multiply(transA, transB, m, n, k, a, lda, b, ldb, accumulate, c, ldc);
      return;
    }
    OneDnn.ensureOneThread();
    int status;
    try {
      status =
          (int)
              Library.GEMM.invokeExact(
                  transA ? (byte) 'T' : (byte) 'N',
                  transB ? (byte) 'T' : (byte) 'N',
                  (long) m,
                  (long) n,
                  (long) k,
                  1f,
                  a,
                  (long) lda,
                  b,
                  (long) ldb,
                  accumulate ? 1f : 0f,
                  c,
                  (long) ldc);
    } catch (Throwable e) {
      throw new IllegalStateException(Library.NAME + " could not be called", e);
    }
    if (status != 0) {
      throw new IllegalStateException(
          Texts.format(
              "%s status=%d (expected 0) m=%d n=%d k=%d; set compute.precision=float32",
              Library.NAME, status, m, n, k));
    }
  }

  /** Linked on first use. A static final, so that the JIT treats the handle as a constant. */
  private static final class Library {
    /**
     * The bundled build exports it, though no header declares it. Unlike the matmul primitive, it
     * compiles nothing for each shape, and every pack of examples has another number of rows.
     */
    static final String NAME = "dnnl_gemm_bf16bf16f32";

    static final MethodHandle GEMM = OneDnn.gemm(NAME);
  }
}
