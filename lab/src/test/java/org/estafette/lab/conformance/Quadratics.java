package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.memory.Float64Vector;

/** Workers whose functions are ½xᵀAx − bᵀx; shard k is worker k's. */
record Quadratics(double[][][] a, double[][] b) implements ReferenceTrainer.Objective {
  /** From lists of matrices and vectors, one for each worker. */
  static Quadratics of(JsonNode matrices, JsonNode vectors) {
    double[][][] a = new double[matrices.size()][][];
    double[][] b = new double[matrices.size()][];
    for (int k = 0; k < a.length; k++) {
      a[k] = matrix(matrices.get(k));
      b[k] = vectors == null ? new double[a[k].length] : Trace.numbers(vectors.get(k));
    }
    return new Quadratics(a, b);
  }

  static double[][] matrix(JsonNode rows) {
    double[][] matrix = new double[rows.size()][];
    for (int i = 0; i < matrix.length; i++) {
      matrix[i] = Trace.numbers(rows.get(i));
    }
    return matrix;
  }

  int dimension() {
    return b[0].length;
  }

  @Override
  public double lossAndGradient(int k, long step, Float64Vector x, Float64Vector gradient) {
    gradient.fill(0); // It may be longer.
    double loss = 0;
    for (int i = 0; i < b[k].length; i++) {
      double product = 0;
      for (int j = 0; j < b[k].length; j++) {
        product += a[k][i][j] * x.get(j);
      }
      gradient.set(i, product - b[k][i]);
      loss += x.get(i) * (0.5 * product - b[k][i]);
    }
    return loss;
  }
}
