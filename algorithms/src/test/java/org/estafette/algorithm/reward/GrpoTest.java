package org.estafette.algorithm.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Collections;
import java.util.List;
import org.estafette.algorithm.model.Completion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrpoTest {
  private static final Grpo PLAIN = new Grpo(1, 0.2, 0.28, 0);
  private static final Grpo WITH_KL = new Grpo(1, 0.2, 0.28, 0.1);

  private static Group group(double... rewards) {
    return new Group(
        new int[] {1},
        Collections.nCopies(rewards.length, new Completion(new int[1], new float[1], true)),
        rewards);
  }

  private static boolean needsPass(Grpo loss, Group group) {
    return !Turns.of(List.of(group), Advantages.STANDARDIZED, loss).learned().isEmpty();
  }

  @Test
  void equalRewardsShouldTeachNothingHoweverTheirMeanIsRounded() {
    Group equal = group(0.1, 0.1, Double.NaN, 0.1);
    assertThat(Advantages.STANDARDIZED.of(equal)).containsOnly(0);
    assertThat(needsPass(PLAIN, equal)).isFalse();
    assertThat(needsPass(PLAIN, group(Double.NaN, Double.NaN))).isFalse();
    assertThat(needsPass(WITH_KL, equal)).isTrue();
  }

  @Test
  void aConstantInTheRewardsShouldChangeNothing() {
    assertThat(Advantages.CENTRED.of(group(7, 8, 12))).containsExactly(-2, -1, 3);
    assertThat(Advantages.STANDARDIZED.of(group(7, 8, 12)))
        .containsExactly(Advantages.STANDARDIZED.of(group(0, 1, 5)));
  }

  @Test
  void anAnswerWithoutARewardShouldBeLeftOutOfMeanAndDeviation() {
    assertThat(Advantages.STANDARDIZED.of(group(0, Double.NaN, 2, 4)))
        .containsExactly(new double[] {-1, 0, 0, 1}, within(1e-4));
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.5, 0.9, 1, 1.25, 2})
  void theWeightShouldBeTheSlopeOfTheLoss(double ratio) {
    double logP = Math.log(ratio) - 3;
    for (double advantage : new double[] {-0.7, 0, 1.5}) {
      double fall =
          WITH_KL.loss(advantage, logP - 1e-6, -3, -2)
              - WITH_KL.loss(advantage, logP + 1e-6, -3, -2);
      assertThat(WITH_KL.weight(advantage, logP, -3, -2)).isCloseTo(fall / 2e-6, within(1e-7));
    }
  }
}
