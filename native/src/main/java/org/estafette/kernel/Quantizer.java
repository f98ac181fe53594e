package org.estafette.kernel;

/**
 * Stores float32 in fewer bits. Its operations take one block of at most {@value
 * BinQuantizer#BLOCK} elements at absolute addresses, and stay on the calling thread.
 */
public sealed interface Quantizer permits BinQuantizer, BlockQuantizer {
  /**
   * The quantizer with so many bits for an element.
   *
   * @throws IllegalArgumentException unless they are 1, 2, 4 or 8
   */
  static Quantizer of(int bits) {
    return bits <= 2 ? BinQuantizer.of(bits) : BlockQuantizer.of(bits);
  }

  long bytes(long length);

  /**
   * error ← error + x; x ← Q(error); error ← error − x.
   *
   * @param error 0 to encode x alone
   * @param x finite
   */
  void encodeBlock(long error, long x, int elements, long to);

  /** Writes the values of an encoded block to x. */
  void decodeBlock(long from, int elements, long x);

  /** x ← x + factor·values of an encoded block, rounded as {@link OuterKernels#axpy} rounds it. */
  default void addBlock(long from, int elements, float factor, long x, long scratch) {
    decodeBlock(from, elements, scratch);
    OuterKernels.best().axpy(x, scratch, elements, factor);
  }

  /** One value of an encoded block. */
  float value(long from, int elements, int position);

  /** The sum of the squares of an encoded block's values. */
  double squares(long from, int elements, long scratch);

  /**
   * Checks bytes that came from elsewhere.
   *
   * @throws IllegalArgumentException if they cannot be decoded
   */
  default void check(long from, int elements) {}
}
