package org.estafette.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Linux gives zeros for pages that it has taken back. */
@EnabledOnOs(OS.LINUX)
class PagesTest {
  private static final int LARGE = 9 << 20;

  @Test
  void shouldFreeALargeVectorButNotItsNeighbours() {
    Float32Vector all = Float32Vector.allocate(LARGE + 2);
    all.fill(1);
    Float32Vector inner = Float32Vector.wrap(all.segment().asSlice(4, 4L * LARGE));

    Pages.release(inner);

    assertThat(all.squaredNorm()).isLessThan(LARGE / 100.0);
    assertThat(all.get(0)).isEqualTo(1);
    assertThat(all.get(LARGE + 1)).isEqualTo(1);
    inner.fill(1);
    assertThat(all.squaredNorm()).isEqualTo(LARGE + 2);
  }

  @Test
  void shouldKeepWhatAGpuHasPinned() {
    Float32Vector vector = Float32Vector.allocate(LARGE);
    vector.fill(1);

    Pages.pinned(vector);
    Pages.release(vector);
    assertThat(vector.squaredNorm()).isEqualTo(LARGE);

    Pages.unpinned(vector);
    Pages.release(vector);
    assertThat(vector.get(LARGE / 2)).isZero();
  }

  @Test
  void shouldFreeAPooledVectorWhenItsLastHolderCloses() {
    Lease lease = VectorPool.unbounded("pushes", Precision.FLOAT32, LARGE).lease();
    FlatVector vector = lease.vector();
    vector.fill(1);

    lease.retain().close();
    assertThat(vector.get(LARGE / 2)).isEqualTo(1);
    lease.close();
    assertThat(vector.get(LARGE / 2)).isZero();
  }
}
