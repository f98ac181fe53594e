package org.estafette.lab.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ExperimentResultTest {
  private static ExperimentResult with(ExperimentResult.Claim claim) {
    return new ExperimentResult(List.of(claim), List.of(), List.of());
  }

  @Test
  void onlyAPublishedClaimCanBeRefuted() {
    ExperimentResult missed = with(ExperimentResult.Claim.goal("twice as fast", "1.9", false));
    assertThat(missed.hold()).isFalse();
    assertThat(missed.refutes()).isFalse();
    assertThat(with(new ExperimentResult.Claim("twice as fast", "1.9", false)).refutes()).isTrue();
  }
}
