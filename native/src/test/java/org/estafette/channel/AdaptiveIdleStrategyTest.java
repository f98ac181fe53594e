package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AdaptiveIdleStrategyTest {
  private final AdaptiveIdleStrategy idle = new AdaptiveIdleStrategy();
  private long now = System.nanoTime();
  private long bytes;

  private void carry(int megabits) {
    for (int millis = 0; millis < 50; millis++) {
      now += 1_000_000;
      bytes += megabits * 125L;
      idle.moved(bytes, now);
    }
  }

  @Test
  void onlyALongFrameOnASlowLineShouldCountAsATrickle() {
    carry(100);
    assertThat(idle.trickles()).isTrue();
    carry(1000);
    assertThat(idle.trickles()).isFalse();
    carry(100);
    carry(0);
    assertThat(idle.trickles()).isFalse();
  }
}
