package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The operands of a kernel under {@link KernelCheck}. The same requests give the same random
 * numbers, so two implementations get equal inputs, and all that they wrote can be compared.
 */
public final class RandomOperands implements AutoCloseable {
  /** Bytes after each operand, so that writing past its end shows as a difference. */
  private static final int MARGIN = 64;

  private record Operand(MemorySegment memory, boolean floats) {}

  private final Arena arena = Arena.ofConfined();
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<Operand> all = new ArrayList<>();

  /** The address of n floats between −1 and 1. */
  public long floats(int n) {
    return floats(n, -1, 1);
  }

  /** The address of n floats between 0.5 and 1.5. */
  long positive(int n) {
    return floats(n, 0.5f, 1.5f);
  }

  private long floats(int n, float from, float to) {
    MemorySegment memory = allocate(4L * n, true);
    for (int i = 0; i < n; i++) {
      memory.setAtIndex(JAVA_FLOAT, i, random.nextFloat(from, to));
    }
    return memory.address();
  }

  /** The address of n ints from 0 to bound − 1. */
  long indices(int n, int bound) {
    MemorySegment memory = allocate(4L * n, false);
    for (int i = 0; i < n; i++) {
      memory.setAtIndex(JAVA_INT, i, random.nextInt(bound));
    }
    return memory.address();
  }

  /** Zeros, which are compared exactly. */
  MemorySegment bytes(long n) {
    return allocate(n, false).asSlice(0, n);
  }

  /** The address of n floats that are not compared. */
  public long scratch(int n) {
    return arena.allocate(4L * n, 64).address();
  }

  void result(double value) {
    allocate(4, true).set(JAVA_FLOAT, 0, (float) value);
  }

  /** Notes what a kernel has returned, so that all 64 bits are compared. */
  void exactResult(double value) {
    allocate(8, false).set(JAVA_DOUBLE, 0, value);
  }

  private MemorySegment allocate(long bytes, boolean floats) {
    MemorySegment memory = arena.allocate(bytes + MARGIN, 64);
    all.add(new Operand(memory, floats));
    return memory;
  }

  /** The first element that is further than tolerance·(1 + |expected|) from the expected one. */
  Optional<String> difference(RandomOperands expected, double tolerance) {
    for (int o = 0; o < all.size(); o++) {
      MemorySegment seen = all.get(o).memory();
      MemorySegment wanted = expected.all.get(o).memory();
      long first = seen.mismatch(wanted);
      if (first < 0) {
        continue;
      }
      if (!all.get(o).floats()) {
        return differs("byte", first, o, seen.get(JAVA_BYTE, first), wanted.get(JAVA_BYTE, first));
      }
      for (long i = first / 4; i < seen.byteSize() / 4; i++) {
        float a = seen.getAtIndex(JAVA_FLOAT, i);
        float b = wanted.getAtIndex(JAVA_FLOAT, i);
        if (Float.isNaN(a) || Float.isNaN(b) || Math.abs(a - b) > tolerance * (1 + Math.abs(b))) {
          return differs("element", i, o, a, b);
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> differs(
      String unit, long at, int operand, Number seen, Number wanted) {
    return Optional.of(
        unit + " " + at + " of operand " + operand + " is " + seen + " (expected " + wanted + ")");
  }

  @Override
  public void close() {
    arena.close();
  }
}
