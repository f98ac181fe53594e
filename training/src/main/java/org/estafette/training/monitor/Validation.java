package org.estafette.training.monitor;

import org.estafette.actor.record.FineTuneResult;
import org.estafette.actor.record.HeldOutQuestion;
import org.estafette.algorithm.model.Score;
import org.jspecify.annotations.Nullable;

/**
 * The result of a validation.
 *
 * @param score a point of the run's curve
 * @param sample generated text; null if there is none
 * @param question that the sample answers; null if it answers none
 * @param fineTune the result so far; null if the run is not a fine-tune
 * @param core the score of the model's core; null if it has none
 */
public record Validation(
    Score score,
    @Nullable String sample,
    @Nullable HeldOutQuestion question,
    @Nullable FineTuneResult fineTune,
    @Nullable Score core) {
  /** Of a model without a core. */
  public Validation(
      Score score,
      @Nullable String sample,
      @Nullable HeldOutQuestion question,
      @Nullable FineTuneResult fineTune) {
    this(score, sample, question, fineTune, null);
  }

  /** The same with the core's score. */
  public Validation withCore(@Nullable Score ofCore) {
    return new Validation(score, sample, question, fineTune, ofCore);
  }

  /** Without a question, for a run that is not a fine-tune. */
  public Validation(Score score, @Nullable String sample) {
    this(score, sample, null, null);
  }
}
