package org.estafette.algorithm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.testing.PooledEffects;
import org.junit.jupiter.api.Test;

/** Users' classes that know {@link Effects#endOverlap} by its released name still take part. */
@SuppressWarnings("deprecation")
final class ReleasedEffectsTest {
  @Test
  void aWrapperThatOverridesTheReleasedNameShouldSeeCallsByEitherName() {
    List<Long> seen = new ArrayList<>();
    try (PooledEffects driver =
        new PooledEffects(VectorPool.unbounded("test", Precision.FLOAT32, 1))) {
      Effects released =
          new ForwardingEffects(driver) {
            @Override
            public void rebase(long round, TrainOrder overlapped) {
              seen.add(round);
              super.rebase(round, overlapped);
            }
          };
      Effects outer = new ForwardingEffects(released);
      outer.endOverlap(2, null);
      outer.rebase(3, null);
      assertThat(seen).containsExactly(2L, 3L);
      assertThat(driver.overlapsEnded).containsExactly(2L, 3L);
    }
  }
}
