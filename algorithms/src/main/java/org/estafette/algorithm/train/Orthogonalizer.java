package org.estafette.algorithm.train;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.train.NewtonSchulz.Quintic;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * {@link NewtonSchulz} of hidden matrices on a device. Each iteration multiplies X by a polynomial
 * P of S = X·Xᵀ, so it is enough to iterate the small matrices S and Q, the product of all P:
 *
 * <pre>P = aI + bS + cS²;  Q ← P·Q;  S ← P·S·P;  at the end X ← Q·X</pre>
 *
 * <p>That pays off for rectangular matrices only: square ones are iterated directly, with three
 * products instead of four.
 *
 * <p>S has the squares of the singular values, for which bfloat16 is too coarse. All products are
 * therefore in float32.
 */
final class Orthogonalizer {
  private final Device device;
  private final Quintic[] iterations;
  private final float epsilon;
  private final DeviceVector x;
  private final DeviceVector out;
  private final Map<Integer, Squares> squares = new HashMap<>();

  /**
   * Partitions the workspace.
   *
   * @param matrices all that it will be used for
   * @param work {@link #workspace} elements
   */
  Orthogonalizer(Device device, NewtonSchulz form, List<HiddenMatrix> matrices, DeviceVector work) {
    this.device = device;
    this.iterations = form.iterations().toArray(Quintic[]::new);
    this.epsilon = (float) form.epsilon();
    long largest = largest(matrices);
    this.x = work.slice(0, largest);
    this.out = work.slice(largest, largest);
    long from = 2 * largest;
    for (int side : sides(matrices)) {
      long size = Squares.elements(side);
      squares.put(side, new Squares(side, work.slice(from, size)));
      from += size;
    }
  }

  static long workspace(List<HiddenMatrix> matrices) {
    return 2 * largest(matrices)
        + Arrays.stream(sides(matrices)).mapToLong(Squares::elements).sum();
  }

  private static long largest(List<HiddenMatrix> matrices) {
    return alignToLine(matrices.stream().mapToLong(HiddenMatrix::size).max().orElse(0));
  }

  private static int[] sides(List<HiddenMatrix> matrices) {
    return matrices.stream().mapToInt(HiddenMatrix::shortSide).distinct().toArray();
  }

  /** Rounded up to whole cache lines of 16 elements. */
  private static long alignToLine(long elements) {
    return (elements + 15) / 16 * 16;
  }

  /**
   * Prepares the work on one matrix.
   *
   * @param from flat vector that is read
   * @param to flat vector that is written; may be {@code from}
   * @param factor on the result
   */
  Runnable prepare(HiddenMatrix matrix, DeviceVector from, DeviceVector to, double factor) {
    DeviceVector source = from.slice(matrix.offset(), matrix.reach());
    DeviceVector target = to.slice(matrix.offset(), matrix.reach());
    DeviceVector input = x.slice(0, matrix.size());
    Squares small = Objects.requireNonNull(squares.get(matrix.shortSide()));
    int rows = matrix.rows();
    int columns = matrix.columns();
    boolean wide = rows <= columns;
    int n = small.n;
    if (rows == columns) {
      DeviceVector spare = out.slice(0, matrix.size());
      return () -> {
        device.copyBlock(source, matrix.stride(), input, n, n, n);
        device.normalize(input, epsilon);
        DeviceVector result = small.iterate(input, spare);
        device.scale(result, (float) factor);
        device.copyBlock(result, n, target, matrix.stride(), n, n);
      };
    }
    return () -> {
      device.copyBlock(source, matrix.stride(), input, columns, rows, columns);
      device.normalize(input, epsilon);
      int inner = wide ? columns : rows;
      device.multiplyInFloat32(!wide, wide, n, n, inner, input, input, small.s);
      DeviceVector q = small.iterate();
      device.scale(q, (float) factor);
      device.multiplyInFloat32(
          false, false, rows, columns, n, wide ? q : input, wide ? input : q, out);
      device.copyBlock(out, columns, target, matrix.stride(), rows, columns);
    };
  }

  /** Matrices of n × n elements. */
  private final class Squares {
    private static final int COUNT = 5;

    final int n;
    final DeviceVector s;
    private final DeviceVector identity;
    private final DeviceVector p;
    private final DeviceVector q;
    private final DeviceVector spare;

    static long elements(int n) {
      return COUNT * alignToLine((long) n * n);
    }

    Squares(int n, DeviceVector work) {
      this.n = n;
      int size = Math.multiplyExact(n, n);
      long stride = alignToLine(size);
      identity = work.slice(0, size);
      s = work.slice(stride, size);
      p = work.slice(2 * stride, size);
      q = work.slice(3 * stride, size);
      spare = work.slice(4 * stride, size);
      float[] ones = new float[size];
      for (int i = 0; i < n; i++) {
        ones[i * n + i] = 1;
      }
      device.upload(ones, 0, size, identity);
    }

    /** Returns the result for a square matrix, in one of the two vectors. */
    DeviceVector iterate(DeviceVector matrix, DeviceVector spare) {
      DeviceVector x = matrix;
      DeviceVector next = spare;
      for (Quintic f : iterations) {
        device.multiplyInFloat32(false, true, n, n, n, x, x, s);
        polynomial(f);
        multiply(p, x, next);
        DeviceVector last = x;
        x = next;
        next = last;
      }
      return x;
    }

    /** P for the current S. */
    private void polynomial(Quintic f) {
      multiply(s, s, p);
      device.scale(p, (float) f.c());
      device.axpy((float) f.b(), s, p);
      device.axpy((float) f.a(), identity, p);
    }

    /** Returns Q for the given S, which is overwritten. */
    DeviceVector iterate() {
      DeviceVector product = q;
      DeviceVector free = spare;
      for (int i = 0; i < iterations.length; i++) {
        polynomial(iterations[i]);
        if (i == 0) {
          device.copy(p, product);
        } else {
          multiply(p, product, free);
          DeviceVector last = product;
          product = free;
          free = last;
        }
        if (i + 1 < iterations.length) {
          multiply(p, s, free);
          multiply(free, p, s);
        }
      }
      return product;
    }

    private void multiply(DeviceVector a, DeviceVector b, DeviceVector to) {
      device.multiplyInFloat32(false, false, n, n, n, a, b, to);
    }
  }
}
