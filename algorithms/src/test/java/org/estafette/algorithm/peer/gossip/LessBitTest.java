package org.estafette.algorithm.peer.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.simulation.experiment.Experiment.Effort;
import org.estafette.simulation.experiment.compression.LessBitClaims;
import org.junit.jupiter.api.Test;

class LessBitTest {
  @Test
  void partialExchangesShouldSendFewerValuesInTotal() {
    assertThat(new LessBitClaims().measure(Effort.QUICK))
        .singleElement()
        .satisfies(claim -> assertThat(claim.holds()).as(claim.measured()).isTrue());
  }
}
