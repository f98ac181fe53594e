package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RoundBaseTest {
  private static final int LENGTH = 2 * Blocks.SIZE;
  private static final Blocks FIRST = Blocks.of(LENGTH).fragment(0, 2);
  private static final int IN_FIRST = 0;
  private static final int IN_SECOND = Blocks.SIZE;

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, LENGTH);
  private final RoundBase base = new RoundBase();
  private final Float32Vector end = Float32Vector.allocate(LENGTH);

  private Lease all(double value) {
    Lease lease = pool.lease();
    lease.vector().fill(value);
    return lease;
  }

  @BeforeEach
  void trainFromTenToSeven() {
    try (Lease start = all(10)) {
      base.set(start);
    }
    end.fill(7);
  }

  @AfterEach
  void noLeaseShouldBeLeft() {
    base.close();
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void aPushShouldBeMeasuredAndAddedWithoutAVectorOfItsOwn() {
    try (Difference push = base.difference(end, null, pool::lease)) {
      Float32Vector x = Float32Vector.allocate(LENGTH);
      push.addTo(x, x, -0.5);

      assertThat(x.get(IN_SECOND)).isEqualTo(-1.5);
      assertThat(push.get(IN_SECOND)).isEqualTo(3);
      assertThat(push.squaredNorm()).isEqualTo(9.0 * LENGTH);
      assertThat(pool.made()).isEqualTo(1);
    }
  }

  @Test
  void aPushThatIsStillHeldShouldOutliveTheTrainersVector() {
    try (Difference push = base.difference(end, null, pool::lease);
        Lease next = all(8)) {
      base.move(next, end, end);

      assertThat(end.get(IN_FIRST)).as("the change").isEqualTo(1);
      assertThat(push.get(IN_FIRST)).isEqualTo(3);
    }
  }

  @Test
  void aFragmentShouldIgnoreWhatTheOtherBlocksOfTheEndHold() {
    end.set(IN_SECOND, Double.NaN);
    try (Difference push = base.difference(end, FIRST, pool::lease)) {
      assertThat(push.isFinite()).isTrue();
      assertThat(List.of(push.get(IN_FIRST), push.get(IN_SECOND))).containsExactly(3.0, 0.0);
    }
  }

  @Test
  void anotherBaseShouldKeepTheStepsThatWereNotPushed() {
    base.difference(end, FIRST, pool::lease).close();
    try (Lease next = all(8)) {
      assertThat(base.changed(next)).isNull();
      base.move(next, end, end);
    }

    assertThat(7 + end.get(IN_FIRST)).as("its steps are in the new base").isEqualTo(8);
    assertThat(7 + end.get(IN_SECOND)).as("its steps stay on top of it").isEqualTo(8 - 3);
  }
}
