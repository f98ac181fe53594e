package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

/** The correction of a push of length 5 by a momentum of length 1. */
final class HeLoCoTest {
  @Test
  void aPushThatAgreesShouldStay() {
    assertThat(HeLoCo.Correction.of(5, 1, 3)).isEqualTo(new HeLoCo.Correction(1, 0));
  }

  @Test
  void anOpposingPushShouldLoseAShareOfWhatOpposes() {
    HeLoCo.Correction c = HeLoCo.Correction.of(5, 1, -3);

    assertThat(3 * c.ofPush() - c.ofMomentum())
        .isCloseTo(3 * (1 - 0.5 * 0.6 * 5 / 8), within(1e-12));
  }

  @Test
  void anOrthogonalPushShouldTurnAndKeepItsLength() {
    HeLoCo.Correction c = HeLoCo.Correction.of(5, 1, 0);

    assertThat(Math.hypot(5 * c.ofPush(), c.ofMomentum())).isCloseTo(5, within(1e-12));
    assertThat(c.ofMomentum() / (5 * c.ofPush())).isCloseTo(5 / 3.0, within(1e-12));
  }
}
