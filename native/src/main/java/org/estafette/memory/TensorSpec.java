package org.estafette.memory;

import java.util.List;
import java.util.Objects;
import org.apiguardian.api.API;
import org.estafette.notice.Require;

/**
 * A named tensor inside a flat vector.
 *
 * @param name name, unique in its layout, for example {@code h.0.attn.c_attn.weight}
 * @param shape sizes of the dimensions, row-major; empty for a scalar
 * @param offset index of its first element; a multiple of {@link Layout#ALIGNMENT}
 */
@API(status = API.Status.STABLE)
public record TensorSpec(String name, List<Integer> shape, long offset) {
  /**
   * @throws IllegalArgumentException if a dimension is not positive or the offset is not aligned
   */
  public TensorSpec {
    Objects.requireNonNull(name, "name");
    shape = List.copyOf(shape);
    for (int size : shape) {
      if (size <= 0) {
        throw new IllegalArgumentException(
            "tensor " + name + ": shape=" + shape + " (expected sizes > 0)");
      }
    }
    Require.argument(
        offset >= 0 && offset % Layout.ALIGNMENT == 0,
        "tensor %s: offset=%s (expected a multiple of %s)",
        name,
        offset,
        Layout.ALIGNMENT);
  }

  /** Number of elements. */
  public long size() {
    long n = 1;
    for (int s : shape) {
      n = Math.multiplyExact(n, (long) s);
    }
    return n;
  }
}
