package org.estafette.training.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import org.estafette.algorithm.data.Example;
import org.junit.jupiter.api.Test;

final class AnswerCostTest {
  @Test
  void aLargerGroupShouldCostMoreOnlyWithLongAnswers() {
    assertThat(step(0, 6, 16)).isEqualTo(step(0, 6, 8));
    assertThat(step(0, 200, 16) / step(0, 200, 8)).isBetween(1.5, 2.0);
  }

  @Test
  void whatAllPromptsBeginWithShouldCountOnce() {
    assertThat(AnswerCost.commonPrefix(List.of(text(1, 2, 3, 4, 5), text(1, 2, 9, 4, 5))))
        .isEqualTo(2);
    assertThat(step(0, 6, 8) - step(30, 6, 8)).isEqualTo(30);
  }

  private static double step(int shared, int answer, int group) {
    return new AnswerCost(40, shared, answer, 2, group, 0.5).ofStep();
  }

  private static Example text(int... tokens) {
    BitSet last = new BitSet();
    last.set(tokens.length - 1);
    return new Example(tokens, last);
  }
}
