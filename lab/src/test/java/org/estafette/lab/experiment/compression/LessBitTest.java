package org.estafette.lab.experiment.compression;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.lab.experiment.Experiment.Effort;
import org.junit.jupiter.api.Test;

class LessBitTest {
  @Test
  void partialExchangesShouldSendFewerValuesInTotal() {
    assertThat(new LessBitClaims().measure(new Effort(true, 0)))
        .singleElement()
        .satisfies(claim -> assertThat(claim.holds()).as(claim.measured()).isTrue());
  }
}
