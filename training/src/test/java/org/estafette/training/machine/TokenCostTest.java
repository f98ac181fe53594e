package org.estafette.training.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;

final class TokenCostTest {
  /** Qwen3-4B with adapters of rank 16, on a text. */
  private static final TokenCost LARGE =
      new TokenCost(2560, 80, 36, 3_633_000_000L, 33_000_000, 151_936, 512);

  @Test
  void aFrozenModelShouldCostTwoProductsAWeightAndATrainedOneThree() {
    TokenCost trained = new TokenCost(2560, 80, 36, 3_633_000_000L, 0, 151_936, 512);
    assertThat(LARGE.multiplyAdds(0)).isCloseTo(2 * 4.02e9, withinPercentage(5));
    assertThat(trained.multiplyAdds(0)).isCloseTo(3 * 4.02e9, withinPercentage(5));
    assertThat(trained.multiplyAdds(1)).isCloseTo(4 * 4.02e9, withinPercentage(5));
  }

  @Test
  void theTrialOfALargeModelShouldStaySmall() {
    ProofModel trial = ProofModel.like(LARGE, 16_384, false, 1);
    assertThat(trial.architecture().layout().parameters()).isLessThan(8_000_000);
    assertThat(trial.batch().tokens()).isEqualTo(512);
  }

  @Test
  void theTrialOfASmallModelShouldHaveItsBlocks() {
    TokenCost trial =
        ProofModel.like(new TokenCost(64, 8, 5, 227_000, 92_000, 100, 211), 430, false, 1).cost();
    assertThat(trial.width()).isEqualTo(64);
    assertThat(trial.head()).isEqualTo(8);
    assertThat(trial.length()).isEqualTo(211);
  }
}
