package org.estafette.training.validation;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.training.config.section.EvaluationSection;
import org.junit.jupiter.api.Test;

final class ValidationPlanTest {
  private static final EvaluationSection DEFAULTS =
      new EvaluationSection(0.05, 16, 200, "", 200, 0);
  private static final long PARAMETERS = 135_000_000;

  @Test
  void oneShortEpochShouldMeasureAllExamplesBeforeAndAfterAndAFewInBetween() {
    ValidationPlan plan = ValidationPlan.of(DEFAULTS, 122_000, PARAMETERS, 25, 490);
    assertThat(plan).isEqualTo(new ValidationPlan(25, 3, 40_667, 61));
  }

  @Test
  void validationsShouldStayWithinATenthOfTheWork() {
    for (long tokens = 20_000; tokens < 100_000_000; tokens *= 2) {
      for (int batches : new int[] {1, 7, 25, 256}) {
        ValidationPlan plan = ValidationPlan.of(DEFAULTS, tokens, PARAMETERS, batches, 490);
        long between = (tokens - 1) / plan.interval();
        double work = 0.4 * 490 * (2L * plan.whole() + between * plan.curve());
        assertThat(work).as("%d tokens, %s", tokens, plan).isLessThan(0.1 * tokens);
        assertThat(plan.curve()).isBetween(1, plan.whole());
      }
    }
  }

  @Test
  void aVeryShortRunShouldStillCompareOnSeveralBatches() {
    assertThat(ValidationPlan.of(DEFAULTS, 3000, PARAMETERS, 50, 200).whole()).isEqualTo(10);
  }

  @Test
  void aLongRunOrATinyModelShouldValidateAsConfigured() {
    assertThat(ValidationPlan.of(DEFAULTS, 10_000_000, PARAMETERS, 16, 512))
        .isEqualTo(new ValidationPlan(16, 16, 500_000, 200));
    assertThat(ValidationPlan.of(DEFAULTS, 4000, 20_000, 16, 64))
        .isEqualTo(new ValidationPlan(16, 16, 200, 200));
  }

  @Test
  void keysThatAreSetShouldBeFollowed() {
    EvaluationSection keys = new EvaluationSection(0.01, 20, 500, "", 200, 0);
    assertThat(ValidationPlan.of(keys, 50_000, PARAMETERS, 25, 490))
        .isEqualTo(new ValidationPlan(20, 20, 500, 500));
  }
}
