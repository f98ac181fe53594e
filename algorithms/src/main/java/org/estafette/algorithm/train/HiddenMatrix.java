package org.estafette.algorithm.train;

import java.util.ArrayList;
import java.util.List;
import org.estafette.memory.HiddenWeights;

/**
 * A hidden matrix inside the flat vector of all parameters.
 *
 * @param offset of its first element
 * @param stride elements from one row to the next
 */
public record HiddenMatrix(long offset, int stride, int rows, int columns) {
  /** The matrices of a tensor. */
  public static List<HiddenMatrix> of(HiddenWeights weights) {
    int stride = weights.columns();
    boolean sideBySide = weights.columns() >= weights.rows();
    int rows = sideBySide ? weights.rows() : weights.rows() / weights.parts();
    int columns = sideBySide ? weights.columns() / weights.parts() : weights.columns();
    long distance = sideBySide ? columns : (long) rows * stride;
    List<HiddenMatrix> matrices = new ArrayList<>();
    for (int i = 0; i < weights.parts(); i++) {
      long offset = weights.tensor().offset() + i * distance;
      matrices.add(new HiddenMatrix(offset, stride, rows, columns));
    }
    return matrices;
  }

  int shortSide() {
    return Math.min(rows, columns);
  }

  int size() {
    return Math.multiplyExact(rows, columns);
  }

  /** Position of the i-th element, counted by rows. */
  long element(int i) {
    return offset + (long) (i / columns) * stride + i % columns;
  }

  /** Elements from its first to its last. */
  long reach() {
    return (rows - 1L) * stride + columns;
  }
}
