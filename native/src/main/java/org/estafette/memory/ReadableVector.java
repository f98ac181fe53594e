package org.estafette.memory;

/** The values of a vector, which may be stored in fewer bits than its precision has. */
public interface ReadableVector {
  long length();

  Precision precision();

  /** Element {@code index}. Slow: not for hot paths. */
  double get(long index);

  /** The sum of the squares, accumulated in float64. */
  double squaredNorm();

  boolean isFinite();
}
