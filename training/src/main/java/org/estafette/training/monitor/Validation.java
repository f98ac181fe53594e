package org.estafette.training.monitor;

import java.util.List;
import java.util.Map;
import org.estafette.algorithm.model.Score;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.HeldOutQuestion;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.Trend;
import org.jspecify.annotations.Nullable;

/**
 * The result of a validation.
 *
 * @param score a point of the run's curve; null if the run measures no loss
 * @param sample generated text; null if there is none
 * @param question that the sample answers; null if it answers none
 * @param fineTune the result so far; null if the run is not a fine-tune
 * @param extras what an extension has measured beside the model, by the names of its fields
 * @param heldOut the point of such a run; null for others, and if its score has failed
 * @param answers some of those that were scored for it
 * @param trend null if the model is not compared with earlier ones
 * @param bySource the loss on each source of a streamed text; empty unless there are several
 */
public record Validation(
    @Nullable Score score,
    @Nullable String sample,
    @Nullable HeldOutQuestion question,
    @Nullable FineTuneResult fineTune,
    Map<String, Double> extras,
    @Nullable TaskScore heldOut,
    List<RewardedAnswer> answers,
    @Nullable Trend trend,
    Map<String, Double> bySource) {

  /** Of a loss alone. */
  public Validation(
      Score score,
      @Nullable String sample,
      @Nullable HeldOutQuestion question,
      @Nullable FineTuneResult fineTune) {
    this(score, sample, question, fineTune, Map.of(), null, List.of(), null, Map.of());
  }

  public Validation with(Map<String, Double> figures, Map<String, Double> sourceLosses) {
    return new Validation(
        score, sample, question, fineTune, figures, heldOut, answers, trend, sourceLosses);
  }

  public Validation with(Trend compared) {
    return new Validation(
        score, sample, question, fineTune, extras, heldOut, answers, compared, bySource);
  }
}
