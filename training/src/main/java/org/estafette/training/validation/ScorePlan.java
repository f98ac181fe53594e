package org.estafette.training.validation;

import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.monitor.ValidationWork;
import org.estafette.training.run.RunParts;

/**
 * How much a run with rewards validates. The untrained and the final model answer all held-out
 * problems, up to {@code evaluation.questions}. The curve between them costs about one held-out
 * answer for ten that the run learns from.
 *
 * @param whole problems before and after
 * @param curve the first of these, which the models in between answer
 * @param interval training tokens between two validations
 */
record ScorePlan(int whole, int curve, long interval) {
  private static final double SHARE = 0.1;

  /** A point means little on fewer problems. */
  private static final int FEWEST_QUESTIONS = 16;

  /** Beyond so many validations, more problems are worth more than a finer curve. */
  private static final int VALIDATIONS = 6;

  /**
   * @param config the current one, whose length may have changed
   */
  static ScorePlan of(RunParts parts, RunConfig config) {
    double steps = (double) parts.budget().steps() * config.tokens() / parts.config().tokens();
    return of(
        config.output().evaluation(),
        config.tokens(),
        steps * config.model().stepBatch() * config.rewards().group(),
        ((ExampleDataset) parts.dataset()).examples().validation().size());
  }

  /** Keys that differ from their defaults are followed, whatever that costs. */
  static ScorePlan of(EvaluationSection keys, long tokens, double answers, int heldOut) {
    double budget = SHARE * answers;
    int most = Math.clamp(heldOut, 1, keys.questions());
    int questions =
        keys.setsQuestions()
            ? most
            : (int) Math.min(most, Math.max(FEWEST_QUESTIONS, budget / VALIDATIONS));
    if (keys.setsEvery()) {
      return new ScorePlan(most, questions, Math.max(1, (long) (keys.every() * tokens)));
    }
    long spans = Math.min((long) (budget / questions) - 1, Math.round(1 / keys.every()));
    // Steps may exceed the run's length a little, which must not set off a validation.
    return new ScorePlan(most, questions, spans > 1 ? Math.ceilDiv(tokens, spans) : 2 * tokens);
  }

  /**
   * @param untrained whether the untrained model is validated
   */
  ValidationWork work(RunParts parts, boolean untrained) {
    AnswerCost cost = AnswerCost.of(parts);
    double tokensOfStep = (double) parts.config().tokens() / parts.budget().steps();
    double each = cost.ofHeldOut(curve) / cost.ofStep() * tokensOfStep;
    double all = cost.ofHeldOut(whole) / cost.ofStep() * tokensOfStep;
    return new ValidationWork(untrained ? all : 0, each, interval, all);
  }
}
