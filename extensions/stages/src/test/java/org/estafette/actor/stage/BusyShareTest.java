package org.estafette.actor.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

final class BusyShareTest {
  private long now;
  private final BusyShare busy = new BusyShare(() -> now);

  private void pass(boolean working, double seconds) {
    busy.working(working);
    now += (long) (seconds * 1e9);
  }

  @Test
  void shouldCountFromTheFirstWorkAndForgetTheDistantPast() {
    pass(false, 100);
    assertThat(busy.share()).isNaN();
    for (int i = 0; i < 10; i++) {
      pass(true, 0.03);
      pass(false, 0.01);
    }
    assertThat(busy.share()).isCloseTo(0.75, within(0.01));
    pass(true, 300);
    assertThat(busy.share()).as("within a long operation").isCloseTo(1, within(0.01));
  }
}
