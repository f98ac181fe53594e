package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Random;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;

class PowerIterationTest {
  private static final int ROWS = 37;
  private static final int COLUMNS = 21;
  private static final int RANK = 3;

  private final Float32Vector x = Float32Vector.allocate(ROWS * COLUMNS);
  private final Float32Vector p = Float32Vector.allocate(ROWS * RANK);
  private final Float32Vector q = Float32Vector.allocate(COLUMNS * RANK);

  private static Float32Vector random(long length, long seed) {
    Random random = new Random(seed);
    Float32Vector v = Float32Vector.allocate(length);
    for (long i = 0; i < length; i++) {
      v.set(i, random.nextGaussian());
    }
    return v;
  }

  private void iterate() {
    PowerIteration.times(x.address(), ROWS, COLUMNS, q.address(), RANK, p.address());
    PowerIteration.orthonormalize(p.address(), ROWS, RANK);
    PowerIteration.transposedTimes(x.address(), ROWS, COLUMNS, p.address(), RANK, q.address());
  }

  @Test
  void oneIterationShouldFindAMatrixOfThatRank() {
    Float32Vector left = random(ROWS * RANK, 1);
    Float32Vector right = random(COLUMNS * RANK, 2);
    PowerIteration.product(left.address(), right.address(), RANK, ROWS, COLUMNS, x.address());
    assertThat(x.get(5 * COLUMNS + 7))
        .isCloseTo(
            left.get(5) * right.get(7)
                + left.get(ROWS + 5) * right.get(COLUMNS + 7)
                + left.get(2 * ROWS + 5) * right.get(2 * COLUMNS + 7),
            within(1e-5));
    q.copyFrom(random(COLUMNS * RANK, 3));
    iterate();
    Float32Vector found = Float32Vector.allocate(x.length());
    PowerIteration.product(p.address(), q.address(), RANK, ROWS, COLUMNS, found.address());
    found.axpy(-1, x);
    assertThat(found.squaredNorm()).isLessThan(1e-9 * x.squaredNorm());
  }

  @Test
  void columnsShouldBecomeOrthonormalAndDependentOnesZero() {
    Float32Vector columns = random(ROWS * RANK, 4);
    for (int i = 0; i < ROWS; i++) {
      columns.set(ROWS + i, -3 * columns.get(i));
    }
    PowerIteration.orthonormalize(columns.address(), ROWS, RANK);
    for (int a = 0; a < RANK; a++) {
      for (int b = 0; b < RANK; b++) {
        double dot = 0;
        for (int i = 0; i < ROWS; i++) {
          dot += columns.get(a * ROWS + i) * columns.get(b * ROWS + i);
        }
        assertThat(dot).isCloseTo(a == b && a != 1 ? 1 : 0, within(1e-6));
      }
    }
  }

  @Test
  void tinyMatricesShouldHaveTheSameFactorsAsLargeOnes() {
    x.copyFrom(random(x.length(), 5));
    q.copyFrom(random(q.length(), 6));
    Float32Vector start = Float32Vector.allocate(q.length());
    start.copyFrom(q);
    iterate();
    Float32Vector before = Float32Vector.allocate(p.length());
    before.copyFrom(p);
    x.scale(0x1p-60);
    q.copyFrom(start);
    iterate();
    assertThat(p.segment().mismatch(before.segment())).isEqualTo(-1);
  }
}
