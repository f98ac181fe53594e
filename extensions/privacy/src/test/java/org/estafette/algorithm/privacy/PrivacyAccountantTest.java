package org.estafette.algorithm.privacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against values that other accountants publish. */
class PrivacyAccountantTest {
  /** From the tests of TensorFlow Privacy. */
  @ParameterizedTest
  @CsvSource({
    "5, 2, 0.1, 10, 0.07737",
    "1.5, 2.5, 0.01, 50, 0.00065",
    "2.5, 2.5, 0.01, 50, 0.001085",
    "5, 2.5, 0.01, 50, 0.00218075",
    "50, 2.5, 0.01, 50, 0.023846",
    "100, 2.5, 0.01, 50, 167.416307",
  })
  void shouldComputeTheDivergenceOfTheSampledGaussian(
      double order, double noise, double sampling, int rounds, double expected) {
    assertThat(rounds * PrivacyAccountant.divergence(order, noise, sampling))
        .isCloseTo(expected, within(1e-5));
  }

  /** From the tests of Opacus: 90 epochs at a sample rate of 0.04. */
  @Test
  void shouldAgreeWithOpacus() {
    assertThat(new PrivacyAccountant(1.5, 0.04).epsilon(2250, 1e-5))
        .isCloseTo(7.32911117143, within(1e-6));
  }

  @Test
  void shouldSpendMoreWithEachRoundAndLessWithMoreNoise() {
    PrivacyAccountant little = new PrivacyAccountant(2, 1);
    PrivacyAccountant much = new PrivacyAccountant(4, 1);
    assertThat(little.epsilon(0, 1e-5)).isZero();
    for (int rounds = 1; rounds < 50; rounds++) {
      assertThat(little.epsilon(rounds + 1, 1e-5)).isGreaterThan(little.epsilon(rounds, 1e-5));
      assertThat(much.epsilon(rounds, 1e-5)).isLessThan(little.epsilon(rounds, 1e-5));
    }
  }

  @Test
  void theChosenNoiseShouldJustSuffice() {
    double noise = PrivacyAccountant.noiseFor(3, 1e-6, 120, 0.5);
    assertThat(new PrivacyAccountant(noise, 0.5).epsilon(120, 1e-6)).isBetween(2.99, 3.0);
  }

  @Test
  void anUnreachableEpsilonShouldBeRefused() {
    double least = PrivacyAccountant.minEpsilon(1e-5);
    double noise = PrivacyAccountant.noiseFor(least, 1e-5, 1000, 1);
    assertThat(new PrivacyAccountant(noise, 1).epsilon(1000, 1e-5)).isLessThanOrEqualTo(least);
    assertThatThrownBy(() -> PrivacyAccountant.noiseFor(0.98 * least, 1e-5, 1, 1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("delta=1.0E-5 (expected >= 0.1");
  }
}
