package org.estafette.kernel;

import static org.estafette.kernel.KernelCase.close;
import static org.estafette.kernel.RawMemory.get;

import java.util.ArrayList;
import java.util.List;

/** What {@link KernelCheck} asks of matrix products, and of the formats of frozen weights. */
final class MatrixCases {
  /** A way to compute C += op(A)·op(B) for dense matrices. */
  interface Product {
    void add(Shape shape, long a, long b, long c, RandomOperands operands);
  }

  /** The sizes of a product, named as in {@link Gemm#sgemm}. */
  record Shape(boolean transA, boolean transB, int m, int n, int k) {
    int lda() {
      return transA ? m : k;
    }

    int ldb() {
      return transB ? k : n;
    }
  }

  private MatrixCases() {}

  static List<KernelCase<Product>> products(int m, int n, int k) {
    List<KernelCase<Product>> cases = new ArrayList<>();
    for (String form : List.of("NN", "NT", "TN", "TT")) {
      Shape shape = new Shape(form.startsWith("T"), form.endsWith("T"), m, n, k);
      cases.add(
          close(
              form + " " + m + "x" + n + "x" + k,
              (p, o) -> p.add(shape, o.floats(m * k), o.floats(k * n), o.floats(m * n), o)));
    }
    return cases;
  }

  static Product of(Gemm gemm) {
    return (s, a, b, c, _) ->
        gemm.sgemm(
            s.transA(), s.transB(), s.m(), s.n(), s.k(), 1, a, s.lda(), b, s.ldb(), 1, c, s.n());
  }

  static Product of(GemmBfloat16 gemm) {
    return (s, a, b, c, o) -> {
      long left = o.scratch(s.m() * s.k());
      long right = o.scratch(s.k() * s.n());
      gemm.convert(WeightFormat.FLOAT32, a, left, s.m() * s.k());
      gemm.convert(WeightFormat.FLOAT32, b, right, s.k() * s.n());
      gemm.multiply(
          s.transA(),
          s.transB(),
          s.m(),
          s.n(),
          s.k(),
          left,
          s.lda(),
          right,
          s.ldb(),
          true,
          c,
          s.n());
    };
  }

  /**
   * The definition.
   *
   * @param rounds whether A and B are rounded to bfloat16 first
   */
  static Product scalar(boolean rounds) {
    return (s, a, b, c, _) -> {
      for (long i = 0; i < s.m(); i++) {
        for (long j = 0; j < s.n(); j++) {
          long to = c + 4 * (i * s.n() + j);
          double sum = get(to);
          for (long p = 0; p < s.k(); p++) {
            float x = get(a + 4 * (s.transA() ? p * s.m() + i : i * s.k() + p));
            float y = get(b + 4 * (s.transB() ? j * s.k() + p : p * s.n() + j));
            sum += rounds ? (double) rounded(x) * rounded(y) : (double) x * y;
          }
          RawMemory.set(to, (float) sum);
        }
      }
    };
  }

  private static float rounded(float x) {
    return Float.intBitsToFloat(Bfloat16.bits(x));
  }

  /** A case takes whether to use the kernels that runs get, or else the scalar ones. */
  static List<KernelCase<Boolean>> weights() {
    List<KernelCase<Boolean>> cases = new ArrayList<>();
    for (WeightFormat format : WeightFormat.values()) {
      cases.add(close(format.toString(), (best, o) -> weights(format, best, o)));
    }
    return cases;
  }

  private static void weights(WeightFormat format, boolean best, RandomOperands o) {
    int rows = 3;
    int columns = 160;
    int n = rows * columns;
    long stride = format.bytes(columns);
    long stored = o.bytes(format.bytes(n)).address();
    if (best) {
      WeightKernels.store(format, o.floats(n), stored, n);
      WeightKernels.widen(format, stored, o.bytes(4L * n).address(), n);
      WeightKernels.toBfloat16(format, stored, o.bytes(2L * n).address(), n);
      long x = WeightKernels.arrange(format, o.floats(columns), columns, o.scratch(columns));
      WeightKernels.dotRows(format, stored, rows, columns, x, o.floats(rows));
      WeightKernels.sumRows(
          format, stored, stride, rows, columns, o.floats(rows), o.floats(columns));
    } else {
      WeightKernelsScalar.store(format, o.floats(n), stored, n);
      WeightKernelsScalar.widen(format, stored, o.bytes(4L * n).address(), n);
      WeightKernelsScalar.toBfloat16(format, stored, o.bytes(2L * n).address(), n);
      WeightKernelsScalar.dotRows(format, stored, rows, columns, o.floats(columns), o.floats(rows));
      WeightKernelsScalar.sumRows(
          format, stored, stride, rows, columns, o.floats(rows), o.floats(columns));
    }
  }
}
