package org.estafette.training.record.summary;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.estafette.notice.Texts;

/** Says which answers a score has not judged as the model meant them, and what to do about it. */
public final class ScoreWarnings {
  static final String ADVICE_IF_EMPTY =
      "Train for longer or start from an instruct model, and check with `data show` that the"
          + " answers are learned.";

  private record Measured(TaskScore score, String when) {}

  private final List<Measured> scores = new ArrayList<>();
  private final List<String> sentences = new ArrayList<>();

  private ScoreWarnings() {}

  /** For one model. */
  public static List<String> of(TaskScore score) {
    ScoreWarnings warnings = new ScoreWarnings();
    warnings.scores.add(new Measured(score, ""));
    return warnings.all();
  }

  /** With both counts of each kind, since a change in a count can pass for learning. */
  static List<String> of(TaskScores both) {
    ScoreWarnings warnings = new ScoreWarnings();
    if (both.before() != null) {
      warnings.scores.add(new Measured(both.before(), " before"));
    }
    if (both.after() != null) {
      warnings.scores.add(new Measured(both.after(), " after"));
    }
    return warnings.all();
  }

  private List<String> all() {
    add(
        TaskScore::unended,
        "that did not end and were cut off",
        "They count as wrong, unless a function or a pattern accepts what is there. --answer-tokens"
            + " sets the limit, within the model's context.");
    // An untrained model may well say nothing.
    if (!scores.isEmpty() && scores.getLast().score().empty() > 0) {
      add(TaskScore::empty, "that are empty", ADVICE_IF_EMPTY);
    }
    add(
        TaskScore::unmarked,
        "that have no score",
        "The function returned None, NaN or inf for them, so the score leaves them out.");
    add(
        TaskScore::failed,
        "for which a reward has failed",
        "It counts as 0 for them. Have the function return a number for every answer.");
    add(
        TaskScore::minusInfinity,
        "that scored -inf",
        "They count as wrong in an accuracy, and make a mean reward -inf.");
    if (!scores.isEmpty() && scores.getLast().score().leftOut() > 0) {
      sentences.add(
          Texts.format(
              "Held-out answers that do not suit the score, and are left out: %,d.",
              scores.getLast().score().leftOut()));
    }
    return sentences;
  }

  private void add(ToIntFunction<TaskScore> count, String which, String advice) {
    if (scores.stream().anyMatch(each -> count.applyAsInt(each.score()) > 0)) {
      sentences.add(
          scores.stream()
              .map(each ->
                  Texts.format(
                      "%,d of %,d%s",
                      count.applyAsInt(each.score()),
                      each.score().answers() + each.score().unmarked(),
                      each.when()))
              .collect(Collectors.joining(", ", "Answers " + which + ": ", ". " + advice)));
    }
  }
}
