package org.estafette.training.sweep;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.estafette.training.plan.Measure;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.jspecify.annotations.Nullable;

/**
 * A trial that has ended: a line of {@code trials.jsonl}.
 *
 * @param number from 1
 * @param values of the keys that have a range
 * @param validationLoss null unless it has finished
 * @param validationAccuracy null also if the model has none
 * @param score of its held-out answers; null also if the run has none
 * @param seconds of the run, on its own clock; null unless it has finished
 * @param realSeconds of its process
 * @param note why it has not finished, or which trial it repeats
 */
public record Trial(
    int number,
    Map<String, String> values,
    State state,
    @Nullable Double validationLoss,
    @Nullable Double validationAccuracy,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Double score,
    @Nullable Double seconds,
    double realSeconds,
    String note) {
  public enum State {
    /** It trained to its end. */
    FINISHED,
    /** Its loss or its updates were no longer finite. */
    DIVERGED,
    /** Its values do not go together. */
    REFUSED,
    /** Anything else, such as a lack of memory. */
    FAILED;

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A trial whose run has reached its end. */
  public static Trial of(int number, Map<String, String> values, Summary run, double realSeconds) {
    Double loss = run.validationLoss();
    if (loss != null && !Double.isFinite(loss)) {
      return without(number, values, State.DIVERGED, realSeconds, "the validation loss is " + loss);
    }
    return new Trial(
        number,
        values,
        State.FINISHED,
        loss,
        run.validationAccuracy(),
        scoreOf(run),
        run.seconds(),
        realSeconds,
        "");
  }

  /** A trial without a result. */
  public static Trial without(
      int number, Map<String, String> values, State state, double realSeconds, String why) {
    String note = PlainText.line(why, PlainText.REASON);
    return new Trial(number, values, state, null, null, null, null, realSeconds, note);
  }

  /** A later trial with the same values, which need not run. */
  public Trial repeatedAs(int later) {
    String why = "as trial " + number;
    return new Trial(
        later, values, state, validationLoss, validationAccuracy, score, seconds, 0, why);
  }

  private static @Nullable Double scoreOf(Summary run) {
    return Optional.ofNullable(run.fineTune())
        .map(FineTuneResult::score)
        .map(TaskScores::after)
        .map(TaskScore::value)
        .filter(Double::isFinite)
        .orElse(null);
  }

  /** The trial's result by that measure; null if it has none. */
  public @Nullable Double result(Measure measure) {
    return switch (measure) {
      case LOSS -> validationLoss;
      case ACCURACY -> validationAccuracy;
      case SCORE -> score;
    };
  }
}
