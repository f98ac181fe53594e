package org.estafette.actor.monitor;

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
 */
public record Validation(
    Score score,
    @Nullable String sample,
    @Nullable HeldOutQuestion question,
    @Nullable FineTuneResult fineTune) {
  /** Without a question, for a run that is not a fine-tune. */
  public Validation(Score score, @Nullable String sample) {
    this(score, sample, null, null);
  }
}
