package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TrialSlotsTest {
  @Test
  void trialsShouldFillTheCoresOnceOneHasShownThatMemoryAllowsIt() {
    TrialSlots slots = new TrialSlots(64, 1500);
    slots.holds(10);
    assertThat(slots.width()).isOne();
    slots.needs(0, false);
    assertThat(slots.width()).isEqualTo(64);
    assertThat(slots.coresOfOne(4)).isEqualTo(16);
    slots.needs(8, false);
    assertThat(slots.width()).isEqualTo(8);
    slots.holds(500);
    assertThat(slots.describe()).isEqualTo("2 trials, as memory allows");
    slots.needs(0, true);
    assertThat(slots.width()).isOne();
  }
}
