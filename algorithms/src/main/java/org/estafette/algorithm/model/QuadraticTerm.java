package org.estafette.algorithm.model;

import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * One term ½‖A·x − b‖² of a quadratic.
 *
 * @param a A, rows × d, row by row; not copied
 * @param b one number per row of A; not copied
 */
public record QuadraticTerm(float[][] a, float[] b) {
  public QuadraticTerm {
    Require.argument(
        a.length != 0 && a.length == b.length,
        "rows of A=%d, length of b=%d (expected equal and >= 1)",
        a.length,
        b.length);
    for (float[] row : a) {
      if (row.length != a[0].length || row.length == 0) {
        throw new IllegalArgumentException(
            Texts.format("row of %d columns (expected %d, >= 1)", row.length, a[0].length));
      }
    }
  }

  /** Elements of x. */
  public int dimension() {
    return a[0].length;
  }
}
