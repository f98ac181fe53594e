package org.estafette.training.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PairedTestsTest {
  /** The p-values are 0.0625, 0.031, 0.065, 0.039, 1 and 0.031. */
  @ParameterizedTest
  @CsvSource({
    "5, 0, true",
    "6, 0, false",
    "9, 2, true",
    "10, 2, false",
    "0, 0, true",
    "0, 6, false"
  })
  void onlyAnswersThatChangedShouldCount(int gained, int lost, boolean chance) {
    List<Double> before = IntStream.range(0, 60).mapToObj(i -> i < gained ? 0.0 : 1).toList();
    List<Double> after = IntStream.range(0, 60).mapToObj(i -> i < 60 - lost ? 1.0 : 0).toList();

    assertThat(PairedTests.marksWithinChance(before, after)).isEqualTo(chance);
  }

  /** The changes have t = 2.69 and 2.83, and the critical value is 2.78. */
  @ParameterizedTest
  @CsvSource({"1.9, true", "2.0, false"})
  void gradedRewardsShouldBeComparedByTheirMeanChange(double mean, boolean chance) {
    assertThat(
            PairedTests.marksWithinChance(
                List.of(-2.0, -1.0, 0.0, 1.0, 2.0, Double.NaN), Collections.nCopies(6, mean)))
        .isEqualTo(chance);
  }

  private static List<BatchScore> losses(double... each) {
    return Arrays.stream(each).mapToObj(loss -> new BatchScore(0, loss, 0, 10, null)).toList();
  }

  @Test
  void aLossShouldBeWithinChanceOnlyIfItsBatchesDisagree() {
    assertThat(PairedTests.lossesWithinChance(losses(3, 3), losses(1, 2))).isFalse();
    assertThat(PairedTests.lossesWithinChance(losses(3, 3, 3), losses(2, 3.5, 2.9))).isTrue();
  }
}
