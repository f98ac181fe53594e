package org.estafette.algorithm.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResumedCosineTest {
  @ParameterizedTest
  @CsvSource({"500, 0.1", "900, 0.8", "10, 1", "10, 0.5", "10, 0.1"})
  void itShouldLeadFromTheRunsRateToTheFloorWithoutAJump(int from, double first) {
    ResumedCosine rate = new ResumedCosine(new WarmupCosine(1000, 30, 1, 0.1), from, first);
    assertThat(rate.at(from)).isCloseTo(first, within(1e-9));
    assertThat(rate.at(1000)).isCloseTo(0.1, within(1e-9));
    for (int step = from; step < 1000; step++) {
      assertThat(rate.at(step + 1)).isCloseTo(rate.at(step), within(0.034));
    }
  }
}
