package org.estafette.algorithm.model.llama;

/**
 * How a block tells positions: pair i of each query and key at position p is rotated by the angle
 * p·f(i). Implementations are values, so that blocks with equal rotations share one table.
 */
public interface Rotation {
  /** The block does not rotate (Kazemnejad et al., 2023). */
  Rotation NONE = new Absent();

  /**
   * f(i), in radians per token.
   *
   * @param pair i, below width/2
   * @param width the rotated elements of a head
   */
  double frequency(int pair, int width);

  /** The factor of all cosines and sines. */
  default double amplitude() {
    return 1;
  }

  /** Texts of more tokens than this are rotated by {@link #ofLongTexts}, from their start. */
  default int shortTexts() {
    return Integer.MAX_VALUE;
  }

  /** See {@link #shortTexts}. */
  default Rotation ofLongTexts() {
    return this;
  }

  /** See {@link #NONE}. */
  record Absent() implements Rotation {
    @Override
    public double frequency(int pair, int width) {
      return 0;
    }
  }
}
