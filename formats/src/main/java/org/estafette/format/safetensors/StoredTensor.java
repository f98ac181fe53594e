package org.estafette.format.safetensors;

import java.util.List;

/**
 * One tensor in a safetensors file.
 *
 * @param shape sizes of the dimensions, row-major; empty for a scalar
 * @param offset of its first byte from the start of the file
 * @param bytes its length in bytes
 */
public record StoredTensor(String name, Dtype dtype, List<Long> shape, long offset, long bytes) {
  public StoredTensor {
    shape = List.copyOf(shape);
  }

  public long size() {
    return bytes / dtype.bytes();
  }
}
