package org.estafette.algorithm.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

final class WarmupStableDecayTest {
  @Test
  void itShouldRiseStayAndFallToZero() {
    WarmupStableDecay rate = new WarmupStableDecay(100, 10, 20, 2, 0, 0);
    assertThat(DoubleStream.of(0, 5, 10, 80, 90, 100, 101).map(rate::at).toArray())
        .containsExactly(0, 1, 2, 2, 1, 0, 0);
  }

  @Test
  void aLongerRunShouldWarmUpAgainFromTheRateThatItHad() {
    WarmupStableDecay rate = new WarmupStableDecay(200, 20, 40, 2, 90, 1);
    assertThat(DoubleStream.of(89, 90, 95, 100, 180).map(rate::at).toArray())
        .containsExactly(1, 1, 1.5, 2, 1);
  }

  @Test
  void aShorterRunShouldCoolDownInTheStepsThatAreLeft() {
    WarmupStableDecay rate = new WarmupStableDecay(54, 5, 11, 2, 50, 2);
    assertThat(DoubleStream.of(50, 52, 54).map(rate::at).toArray()).containsExactly(2, 1, 0);
  }
}
