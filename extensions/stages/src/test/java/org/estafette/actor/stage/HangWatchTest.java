package org.estafette.actor.stage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HangWatchTest {
  private static final int TIMEOUT = 60;

  private long processorTime;
  private long layers;
  private final HangWatch watch = new HangWatch(TIMEOUT, () -> processorTime);

  /** Spends that many ticks in one layer; returns in how many of them the stage hung. */
  private int layer(int ticks, boolean computing) {
    int hung = 0;
    for (int i = 0; i < ticks; i++) {
      processorTime += computing ? 1 : 0;
      watch.tick(true, layers);
      hung += watch.hangs() ? 1 : 0;
    }
    watch.tick(true, ++layers);
    assertThat(watch.hangs()).as("after the layer").isFalse();
    return hung;
  }

  @Test
  void aBlockedStageShouldHangAfterTheTimeout() {
    assertThat(layer(TIMEOUT + 5, false)).isEqualTo(6);
  }

  @Test
  void aStageThatSpinsShouldHangAfterTenTimeouts() {
    assertThat(layer(10 * TIMEOUT + 5, true)).isEqualTo(6);
  }

  @Test
  void aSlowStageShouldNotHangEvenIfItGetsSlower() {
    assertThat(layer(9 * TIMEOUT, true)).isZero();
    assertThat(layer(30 * TIMEOUT, true)).isZero();
  }

  @Test
  void aStageThatWaitsLongForItsGpuShouldBeMistakenOnlyOnce() {
    assertThat(layer(2 * TIMEOUT, false)).isPositive();
    assertThat(layer(2 * TIMEOUT, false)).isZero();
  }

  @Test
  void aLongHangShouldNotHideTheNext() {
    assertThat(layer(1000 * TIMEOUT, false)).isPositive();
    assertThat(layer(5 * TIMEOUT, false)).isPositive();
  }

  @Test
  void aStageWithoutWorkShouldNotHang() {
    for (int i = 0; i < 100 * TIMEOUT; i++) {
      watch.tick(false, layers);
      assertThat(watch.hangs()).isFalse();
    }
  }

  @Test
  void anUnknownProcessorTimeShouldCountAsComputing() {
    processorTime = -1;
    assertThat(layer(9 * TIMEOUT, false)).isZero();
  }
}
