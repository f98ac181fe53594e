package org.estafette.topology;

/** Matrices that no rule of {@link MixingMatrix} gives. */
public final class TestMatrices {
  private TestMatrices() {}

  /** The matrix of two nodes with these weights, row by row. */
  public static MixingMatrix pair(double a, double b, double c, double d) {
    return new MixingMatrix(2, new double[] {a, b, c, d});
  }
}
