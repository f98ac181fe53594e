package org.estafette.algorithm.train;

import java.util.List;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Newton–Schulz iterations, which move all singular values of a matrix G close to 1:
 *
 * <pre>X = G/(‖G‖ + ε);  S = X·Xᵀ, X ← aX + (bS + cS²)X  for each (a, b, c)</pre>
 *
 * @param iterations their coefficients
 * @param epsilon ε > 0, added to the Frobenius norm
 */
public record NewtonSchulz(List<Quintic> iterations, double epsilon) {
  /** Coefficients of one iteration: each singular value s becomes as + bs³ + cs⁵. */
  public record Quintic(double a, double b, double c) {}

  private static final List<Quintic> COEFFICIENTS =
      List.of(
          new Quintic(4.0848, -6.8946, 2.9270),
          new Quintic(3.9505, -6.3029, 2.6377),
          new Quintic(3.7418, -5.5913, 2.3037),
          new Quintic(2.8769, -3.1427, 1.2046),
          new Quintic(2.8366, -3.0525, 1.2012));

  /** Maximum iterations of {@link #standard}. */
  static final int MAX_ITERATIONS = COEFFICIENTS.size();

  /**
   * With the coefficients of MuLoCo (Thérien et al., arXiv 2505.23725). Five iterations bring
   * singular values above about 0.001·‖G‖ into [0.6, 1.2]. Fewer use the last coefficients, and the
   * lower limit becomes 0.005 (4), 0.02 (3), 0.08 (2) or 0.2 (1).
   *
   * @param iterations from 1 to 5
   */
  public static NewtonSchulz standard(int iterations) {
    if (iterations < 1 || iterations > MAX_ITERATIONS) {
      throw new IllegalArgumentException(
          Texts.format("iterations=%d (expected 1 … %d)", iterations, MAX_ITERATIONS));
    }
    return new NewtonSchulz(
        COEFFICIENTS.subList(MAX_ITERATIONS - iterations, MAX_ITERATIONS), 1e-8);
  }

  public NewtonSchulz {
    iterations = List.copyOf(iterations);
    InnerOptimizers.aboveZero("epsilon", epsilon);
    Require.argument(!iterations.isEmpty(), "iterations=[] (expected at least one)");
  }

  /** The result for a row-major matrix in float64, for exact traces. Allocates. */
  public double[] apply(double[] matrix, int rows, int columns) {
    if (rows > columns) {
      return transposed(apply(transposed(matrix, rows, columns), columns, rows), columns, rows);
    }
    double squares = 0;
    for (double value : matrix) {
      squares += value * value;
    }
    double[] x = matrix.clone();
    for (int i = 0; i < x.length; i++) {
      x[i] /= Math.sqrt(squares) + epsilon;
    }
    for (Quintic q : iterations) {
      double[] s = product(x, transposed(x, rows, columns), rows, columns, rows);
      double[] p = product(s, s, rows, rows, rows);
      for (int i = 0; i < p.length; i++) {
        p[i] = q.b() * s[i] + q.c() * p[i];
      }
      double[] change = product(p, x, rows, rows, columns);
      for (int i = 0; i < x.length; i++) {
        x[i] = q.a() * x[i] + change[i];
      }
    }
    return x;
  }

  private static double[] transposed(double[] a, int rows, int columns) {
    double[] t = new double[a.length];
    for (int r = 0; r < rows; r++) {
      for (int c = 0; c < columns; c++) {
        t[c * rows + r] = a[r * columns + c];
      }
    }
    return t;
  }

  /** a: m × k, b: k × n. */
  private static double[] product(double[] a, double[] b, int m, int k, int n) {
    double[] c = new double[m * n];
    for (int i = 0; i < m; i++) {
      for (int l = 0; l < k; l++) {
        double left = a[i * k + l];
        for (int j = 0; j < n; j++) {
          c[i * n + j] += left * b[l * n + j];
        }
      }
    }
    return c;
  }
}
