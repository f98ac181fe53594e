package org.estafette.algorithm.privacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.junit.jupiter.api.Test;

class PrivacyAccountTest {
  /** Without sampling, the divergence of order α is α · (3/8 + 5/32). */
  @Test
  void roundsWithDifferentNoiseShouldAddUp() {
    PrivacyAccount account = new PrivacyAccount(List.of(new Rounds(2, 1, 1), new Rounds(4, 1, 5)));
    account.charge(new Rounds(2, 1, 2));
    assertThat(account.epsilon(1e-4)).isCloseTo(4.327365268, within(1e-8));
    assertThat(account.spent()).containsExactly(new Rounds(4, 1, 5), new Rounds(2, 1, 3));
  }

  @Test
  void theNoiseForTheRestShouldUseUpWhatIsLeft() {
    PrivacyAccount account = new PrivacyAccount(List.of(new Rounds(3, 1, 10)));
    double noise = account.noiseFor(8, 1e-5, 100, 0.25);
    assertThat(account.epsilonAfter(new Rounds(noise, 0.25, 100), 1e-5)).isBetween(7.995, 8.0);
    assertThatThrownBy(() -> account.noiseFor(4, 1e-5, 1, 1))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
