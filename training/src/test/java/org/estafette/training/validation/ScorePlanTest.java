package org.estafette.training.validation;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.training.config.section.EvaluationSection;
import org.junit.jupiter.api.Test;

final class ScorePlanTest {
  private static ScorePlan plan(double every, int questions, int answers, int heldOut) {
    return ScorePlan.of(
        new EvaluationSection(every, 16, 200, "rewards", questions, 0), 1000, answers, heldOut);
  }

  @Test
  void aShortRunShouldValidateOnlyBeforeAndAfter() {
    assertThat(plan(0.05, 200, 192, 50)).isEqualTo(new ScorePlan(50, 16, 2000));
  }

  @Test
  void aLongerRunShouldWriteATenthMoreAnswers() {
    assertThat(plan(0.05, 200, 2400, 50)).isEqualTo(new ScorePlan(50, 40, 200));
    assertThat(plan(0.05, 200, 1_000_000, 500)).isEqualTo(new ScorePlan(200, 200, 50));
  }

  @Test
  void shouldFollowTheKeys() {
    assertThat(plan(0.25, 100, 192, 50)).isEqualTo(new ScorePlan(50, 50, 250));
  }
}
