package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Random;
import org.junit.jupiter.api.Test;

final class TokenChoiceTest {
  @Test
  void eachTokenShouldOwnItsIntervalOfTheCumulativeProbabilities() {
    Random random = new Random(1);
    float[] logits = new float[1001];
    double total = 0;
    for (int i = 0; i < logits.length; i++) {
      logits[i] = random.nextFloat(2);
      total += Math.exp(logits[i] / 0.7);
    }
    TokenChoice choice = new TokenChoice(logits.length);
    choice.weigh(logits.clone(), new Sampling(0.7, 0, 0));

    double before = 0;
    for (int i = 0; i < logits.length; i++) {
      double p = Math.exp(logits[i] / 0.7) / total;
      assertThat(choice.token(before + 0.01 * p)).isEqualTo(i);
      assertThat(choice.token(before + 0.99 * p)).isEqualTo(i);
      assertThat((double) choice.logProbability(i)).isCloseTo(Math.log(p), within(2e-6));
      before += p;
    }
    assertThat(choice.token(Math.nextDown(1.0))).isEqualTo(1000);
  }

  @Test
  void aNearlyCertainTokenCanBeAvoided() {
    TokenChoice choice = new TokenChoice(3);
    choice.weigh(new float[] {0, 40, 0}, new Sampling(1, 0, 0));
    assertThat(choice.otherThan(1, 0.49)).isZero();
    assertThat(choice.otherThan(1, 0.51)).isEqualTo(2);
    assertThat(choice.logProbability(2)).isCloseTo(-40, within(1e-3f));
  }
}
