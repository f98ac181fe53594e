package org.estafette.methods.flow;

import java.util.Arrays;
import org.estafette.notice.Texts;
import org.hipparchus.linear.DecompositionSolver;
import org.hipparchus.linear.LUDecomposition;
import org.hipparchus.linear.MatrixUtils;
import org.hipparchus.linear.RealMatrix;

/** z = W·x + b, with an invertible matrix. */
public final class Affine implements FlowLayer {
  /** The widest matrix; inverting it takes seconds. */
  public static final int MAX_WIDTH = 1024;

  /** Beyond this, a decoded row has fewer correct digits than float32 holds. */
  private static final double MAX_CONDITION = 1e9;

  private final Dense forward;
  private final Dense inverse;

  /**
   * @param weight [D][D]; not copied
   * @throws IllegalArgumentException if it is not square, too wide or not invertible
   */
  public Affine(double[][] weight, double[] bias) {
    forward = new Dense(weight, bias);
    if (forward.inputs() != weight.length || weight.length > MAX_WIDTH) {
      throw new IllegalArgumentException(
          Texts.format(
              "a matrix of %d by %d (expected a square one of at most %d rows, or a vector of"
                  + " scales)",
              weight.length, forward.inputs(), MAX_WIDTH));
    }
    RealMatrix matrix = MatrixUtils.createRealMatrix(weight);
    DecompositionSolver solver = new LUDecomposition(matrix, Double.MIN_NORMAL).getSolver();
    RealMatrix inverted = solver.isNonSingular() ? solver.getInverse() : null;
    if (inverted == null || !(matrix.getNorm1() * inverted.getNorm1() <= MAX_CONDITION)) {
      throw new IllegalArgumentException(
          "a matrix that is singular, or nearly so (expected a condition number of at most 1e9)");
    }
    inverse =
        new Dense(inverted.getData(), Arrays.stream(inverted.operate(bias)).map(b -> -b).toArray());
  }

  @Override
  public int width() {
    return forward.outputs();
  }

  @Override
  public Pass newPass() {
    double[] result = new double[width()];
    return new Pass() {
      @Override
      public void encode(double[] row) {
        forward.apply(row, result);
        System.arraycopy(result, 0, row, 0, result.length);
      }

      @Override
      public void decode(double[] row) {
        inverse.apply(row, result);
        System.arraycopy(result, 0, row, 0, result.length);
      }

      @Override
      public void encode(double[] row, double[] gradient) {
        encode(row);
        inverse.backward(gradient, result);
        System.arraycopy(result, 0, gradient, 0, result.length);
      }
    };
  }
}
