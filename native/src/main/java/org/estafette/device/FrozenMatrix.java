package org.estafette.device;

/**
 * A matrix W that a device only reads, and may therefore keep in fewer bits than float32. Several
 * threads may use it at once. The conventions of {@link Device} apply.
 */
public interface FrozenMatrix extends AutoCloseable {
  /** The most that a CPU reads of a {@linkplain Device#stream streamed} matrix at a time. */
  long STREAMED_BYTES = 16L << 20;

  int rows();

  int columns();

  /**
   * out = in·op(W), or out += in·op(W) if {@code accumulate}.
   *
   * @param transposed whether op(W) is Wᵀ, so that a row of {@code in} has {@link #columns}
   *     elements and one of {@code out} has {@link #rows}; otherwise it is the other way round
   * @param count rows of {@code in} and {@code out}
   */
  void multiply(
      boolean transposed, int count, DeviceVector in, boolean accumulate, DeviceVector out);

  /** out row r = W[indices[r]], for r below {@code count}. */
  void lookup(DeviceVector out, DeviceVector indices, int count);

  /** Frees the device's copy, if it has made one. */
  @Override
  void close();
}
