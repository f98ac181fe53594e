package org.estafette.training.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ServerLinkTest {
  private static final long SECOND = 1_000_000_000;

  private final AtomicLong now = new AtomicLong();
  private final ServerLink link = new ServerLink(now::get);

  @Test
  void theTimeThatAPushWaitsForItsTurnShouldBeKnownDuringAndAfterIt() {
    link.pushQueued();
    now.addAndGet(70 * SECOND);
    assertThat(link.queuedSeconds()).isEqualTo(70);
    link.pushLeft();
    now.addAndGet(10 * SECOND);
    assertThat(link.queuedSeconds()).isEqualTo(70);
    link.pushQueued();
    link.pushLeft();
    assertThat(link.queuedSeconds()).isZero();
  }

  @Test
  void theFirstAnswerShouldBeAwaitedForAsLongAsItMakesProgress() {
    assertThat(link.secondsFor(10, 1000)).isZero();
    link.arriving();
    assertThat(link.secondsFor(10, 1000)).isInfinite();
    now.addAndGet(6 * SECOND);
    assertThat(link.secondsFor(10, 1000)).isZero();
  }

  @Test
  void laterAnswersShouldGetABoundedExtensionWhileFragmentsArrive() {
    link.measured(1_000_000, 8 * SECOND);
    link.measured(1_000, 8 * SECOND);
    assertThat(link.secondsFor(250_000, 2_000_000)).isEqualTo(2);
    link.arriving();
    assertThat(link.secondsFor(250_000, 2_000_000)).isEqualTo(64);
  }
}
