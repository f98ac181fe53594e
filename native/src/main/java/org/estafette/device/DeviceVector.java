package org.estafette.device;

import java.util.Locale;
import org.apiguardian.api.API;
import org.estafette.memory.TensorSpec;

/**
 * A range of 4-byte elements in a device's memory: float32, or int for tokens and classes.
 * Immutable; models create their slices once, on construction.
 *
 * @param address address of element 0 in the device's address space
 * @param length number of elements
 */
@API(status = API.Status.STABLE)
public record DeviceVector(long address, long length) {
  /**
   * @throws IllegalArgumentException if the length is negative
   */
  public DeviceVector {
    if (length < 0) {
      throw new IllegalArgumentException("length=" + length + " (expected >= 0)");
    }
  }

  /**
   * Elements {@code offset} … {@code offset + length − 1}.
   *
   * @throws IllegalArgumentException if they are not all within this vector
   */
  public DeviceVector slice(long offset, long length) {
    if (offset < 0 || length < 0 || offset + length > this.length) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "slice: offset=%d, length=%d (expected to lie within length=%d)",
              offset,
              length,
              this.length));
    }
    return new DeviceVector(address + Float.BYTES * offset, length);
  }

  /** The elements from {@code offset} to the end. */
  DeviceVector from(long offset) {
    return slice(offset, length - offset);
  }

  /**
   * The elements of a tensor of this vector's layout.
   *
   * @throws IllegalArgumentException if the tensor extends past the end of this vector
   */
  public DeviceVector slice(TensorSpec spec) {
    return slice(spec.offset(), spec.size());
  }
}
