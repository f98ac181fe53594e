package org.estafette.device.cuda;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.estafette.notice.Texts;

/** Binding of {@code libcublas}. */
final class CudaBlasLibrary implements CudaBlas {
  private static final int COMPUTE_32F = 68;
  private static final int DEFAULT_ALGORITHM = -1;

  /** Accumulate bfloat16 products in float32 even for split-K kernels. */
  private static final int NO_REDUCED_PRECISION = 16;

  private static final MemorySegment ZERO = Arena.global().allocateFrom(JAVA_FLOAT, 0f);
  private static final MemorySegment ONE = Arena.global().allocateFrom(JAVA_FLOAT, 1f);

  private final Binding binding;
  private final String where;
  private final MethodHandle gemm;
  private final MethodHandle errorText;

  private CudaBlasLibrary(Binding b, String where) throws CudaUnavailableException {
    this.binding = b;
    this.where = where;
    b.declare("cublasCreate_v2", JAVA_LONG);
    b.declare("cublasDestroy_v2", JAVA_LONG);
    b.declare("cublasSetStream_v2", JAVA_LONG, JAVA_LONG);
    b.declare("cublasSetWorkspace_v2", JAVA_LONG, JAVA_LONG, JAVA_LONG);
    b.declare("cublasSetMathMode", JAVA_LONG, JAVA_INT);
    b.declare("cublasGetProperty", JAVA_INT, JAVA_LONG);
    errorText = b.linkText("cublasGetStatusString");
    gemm =
        b.link(
            "cublasGemmEx",
            JAVA_LONG,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_INT,
            JAVA_INT,
            JAVA_LONG,
            JAVA_INT,
            JAVA_INT,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT);
  }

  static CudaBlasLibrary open(CudaLibraries.Found found) throws CudaUnavailableException {
    return new CudaBlasLibrary(new Binding(found.open(), found.toString()), found.toString());
  }

  @Override
  public String description() {
    return "cuBLAS " + property(0) + "." + property(1) + "." + property(2) + " at " + where;
  }

  /** 13 for 13.1. */
  int version() {
    return property(0);
  }

  private int property(int which) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment slot = Binding.slot(arena);
      call("cublasGetProperty", "querying the version", which, slot.address());
      return slot.get(JAVA_INT, 0);
    }
  }

  private void call(String function, String doing, Object... arguments) {
    Binding.check(errorText, binding.invoke(function, arguments), function, doing);
  }

  @Override
  public long create(long stream, long workspace, long bytes) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment slot = Binding.slot(arena);
      call("cublasCreate", "starting cuBLAS", slot.address());
      long handle = slot.get(JAVA_LONG, 0);
      call("cublasSetStream", "setting the stream", handle, stream);
      // After cublasSetStream, which resets the workspace to cuBLAS's default.
      String setting = "setting a workspace of " + bytes + " bytes";
      call("cublasSetWorkspace", setting, handle, workspace, bytes);
      String doing = "setting the math mode";
      call("cublasSetMathMode", doing, handle, NO_REDUCED_PRECISION);
      return handle;
    }
  }

  @Override
  public void destroy(long handle) {
    call("cublasDestroy", "destroying the handle", handle);
  }

  /** cuBLAS is column-major, so this computes Cᵀ = op(B)ᵀ·op(A)ᵀ. */
  @Override
  public void multiply(
      long handle,
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      long a,
      int aWidth,
      long b,
      int bWidth,
      Type operands,
      float beta,
      long c,
      int cWidth,
      Type result) {
    int code;
    try {
      code =
          (int)
              gemm.invokeExact(
                  handle,
                  transB ? 1 : 0,
                  transA ? 1 : 0,
                  n,
                  m,
                  k,
                  ONE.address(),
                  b,
                  operands.code,
                  bWidth,
                  a,
                  operands.code,
                  aWidth,
                  (beta == 0 ? ZERO : ONE).address(),
                  c,
                  result.code,
                  cWidth,
                  COMPUTE_32F,
                  DEFAULT_ALGORITHM);
    } catch (Throwable e) {
      throw Binding.notCalled("cublasGemmEx", e);
    }
    if (code != 0) {
      Binding.check(
          errorText,
          code,
          "cublasGemmEx",
          Texts.format(
              "multiplying m=%d n=%d k=%d transA=%b transB=%b of %s into %s",
              m, n, k, transA, transB, operands, result));
    }
  }
}
