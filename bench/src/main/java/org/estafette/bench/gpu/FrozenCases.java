package org.estafette.bench.gpu;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.device.DeviceVector;
import org.estafette.device.FrozenMatrix;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.StoredMatrix;

/** Cases for {@link FrozenMatrix}. */
final class FrozenCases extends Cases {

  private FrozenCases(long seed) {
    super(seed);
  }

  static List<Case> all(long seed) {
    FrozenCases c = new FrozenCases(seed);
    for (WeightFormat format : WeightFormat.values()) {
      c.matrix(new int[] {1, 3}, 21, 160, format, format);
      if (format.block() == 1) {
        c.matrix(new int[] {1, 3}, 9, 13, format);
      }
    }
    c.matrix(new int[] {1, 5}, 7, 96, WeightFormat.values());
    c.matrix(new int[] {1, 5}, 3, 9, WeightFormat.FLOAT16, WeightFormat.FLOAT32);
    // A GPU unpacks 2²³ weights at a time, so its second slab begins within the second part.
    c.matrix(new int[] {2}, 4200, 1024, WeightFormat.Q4_0, WeightFormat.Q8_0);
    return c.cases;
  }

  /** Stores weights at an odd address. */
  static StoredMatrix stored(float[] weights, int columns, WeightFormat format) {
    MemorySegment bytes = Arena.ofAuto().allocate(1 + format.bytes(weights.length), 2).asSlice(1);
    try (Arena arena = Arena.ofConfined()) {
      long from = arena.allocateFrom(ValueLayout.JAVA_FLOAT, weights).address();
      WeightKernels.store(format, from, bytes.address(), weights.length);
    }
    return new StoredMatrix(bytes, weights.length / columns, columns, format);
  }

  /**
   * @param counts numbers of rows to multiply it with
   * @param each rows of each part
   */
  private void matrix(int[] counts, int each, int columns, WeightFormat... formats) {
    List<StoredMatrix> parts = new ArrayList<>();
    for (WeightFormat format : formats) {
      float[] weights = new float[each * columns];
      float[] some = numbers.normal(Math.min(weights.length, 10_007), 1 / Math.sqrt(columns));
      for (int i = 0; i < weights.length; i++) {
        weights[i] = some[i % some.length];
      }
      parts.add(stored(weights, columns, format));
    }
    int rows = each * formats.length;
    int[] indices = numbers.below(11, rows);
    indices[0] = rows - 1;
    long seed = numbers.next(1 << 30);
    add(
        "frozen %dx%d %s".formatted(rows, columns, Arrays.toString(formats)),
        s -> {
          Numbers own = new Numbers(seed);
          try (FrozenMatrix matrix = s.device.freeze(parts)) {
            for (int count : counts) {
              for (boolean transposed : new boolean[] {true, false}) {
                DeviceVector in = s.of(own.normal((long) count * (transposed ? columns : rows)));
                DeviceVector out = s.empty((long) count * (transposed ? rows : columns));
                matrix.multiply(transposed, count, in, false, out);
                s.result(out);
                matrix.multiply(transposed, count, in, true, out);
                s.result(out);
              }
            }
            DeviceVector found = s.empty((long) indices.length * columns);
            matrix.lookup(found, s.of(indices), indices.length);
            s.result(found);
          }
        });
  }
}
