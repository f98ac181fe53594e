package org.estafette.actor.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * What a fine-tune has achieved. Its validation losses are measured on the same data.
 *
 * @param before the loss of the untrained model; null if that could not be read
 * @param after the loss at the latest validation; null before the first
 * @param accuracy at that validation; null if there is none
 * @param best null if no best checkpoint was written
 * @param measuredOn the data, in words
 * @param complete whether the latest validation is that of the final model
 * @param chat whether the model was trained on examples, and has a chat template
 * @param question null if the data has none
 * @param answer the model's latest answer to it; null if there is none
 * @param time null for a simulated run
 * @param doubted a worker whose doubtful pushes are in the model; null if there is none
 * @param score of the model's answers; null if the run has none
 * @param endless whether the final model does not end its answer to the question
 * @param rewards null unless the run learns from rewards, in which case it has no losses
 */
@API(status = API.Status.STABLE)
public record FineTuneResult(
    @Nullable Double before,
    @Nullable Double after,
    @Nullable Double accuracy,
    @Nullable Best best,
    String measuredOn,
    boolean complete,
    boolean chat,
    @Nullable HeldOutQuestion question,
    @Nullable String answer,
    @Nullable ValidationTime time,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String doubted,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TaskScores score,
    boolean endless,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Rewards rewards) {
  /** Losses that differ by a smaller factor count as equal. */
  public static final double NOTICEABLE = 1.02;

  /** So do those that differ by less than this, which matters near 0. */
  private static final double TINY = 0.001;

  /**
   * The checkpoint with the lowest validation loss or, with rewards, the highest score.
   *
   * @param loss NaN with rewards
   * @param tokens that it was trained on
   * @param checkpoint relative to the run folder
   * @param score null without rewards
   */
  public record Best(
      double loss,
      long tokens,
      String checkpoint,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TaskScore score) {
    /** For a run without rewards. */
    public Best(double loss, long tokens, String checkpoint) {
      this(loss, tokens, checkpoint, null);
    }
  }

  /**
   * The answers from which a run has learned.
   *
   * @param answers of all steps
   * @param figures of the last steps, by name, such as "reward"
   * @param shares of the machines; null if they are unknown
   */
  public record Rewards(long answers, Map<String, Double> figures, @Nullable AnswerShares shares) {}

  /** For a run without rewards. */
  public FineTuneResult(
      @Nullable Double before,
      @Nullable Double after,
      @Nullable Double accuracy,
      @Nullable Best best,
      String measuredOn,
      boolean complete,
      boolean chat,
      @Nullable HeldOutQuestion question,
      @Nullable String answer,
      @Nullable ValidationTime time,
      @Nullable String doubted,
      @Nullable TaskScores score,
      boolean endless) {
    this(
        before,
        after,
        accuracy,
        best,
        measuredOn,
        complete,
        chat,
        question,
        answer,
        time,
        doubted,
        score,
        endless,
        null);
  }

  /** For a run without a score, whose model ends its answer. */
  public FineTuneResult(
      @Nullable Double before,
      @Nullable Double after,
      @Nullable Double accuracy,
      @Nullable Best best,
      String measuredOn,
      boolean complete,
      boolean chat,
      @Nullable HeldOutQuestion question,
      @Nullable String answer,
      @Nullable ValidationTime time,
      @Nullable String doubted) {
    this(
        before,
        after,
        accuracy,
        best,
        measuredOn,
        complete,
        chat,
        question,
        answer,
        time,
        doubted,
        null,
        false);
  }

  /** For a run that doubts no worker. */
  public FineTuneResult(
      @Nullable Double before,
      @Nullable Double after,
      @Nullable Double accuracy,
      @Nullable Best best,
      String measuredOn,
      boolean complete,
      boolean chat,
      @Nullable HeldOutQuestion question,
      @Nullable String answer,
      @Nullable ValidationTime time) {
    this(before, after, accuracy, best, measuredOn, complete, chat, question, answer, time, null);
  }

  /** The same for a run that doubts that worker. */
  public FineTuneResult doubting(String worker) {
    return with(worker, rewards);
  }

  /** The same for a run that has learned from these answers. */
  public FineTuneResult rewarded(Rewards answers) {
    return with(doubted, answers);
  }

  private FineTuneResult with(@Nullable String worker, @Nullable Rewards answers) {
    return new FineTuneResult(
        before,
        after,
        accuracy,
        best,
        measuredOn,
        complete,
        chat,
        question,
        answer,
        time,
        worker,
        score,
        endless,
        answers);
  }

  /** The best checkpoint if it has learned something; otherwise null. */
  public @Nullable Best usefulBest() {
    if (best != null && best.score() != null && score != null && score.before() != null) {
      return best.score().value() > score.before().value() ? best : null;
    }
    return best != null && (before == null || lower(best.loss(), before)) ? best : null;
  }

  /** Whether the final model is worse than an earlier one that had learned something. */
  public boolean worsened() {
    Best useful = usefulBest();
    if (useful != null && useful.score() != null && score != null && score.after() != null) {
      // The highest of many scores on few problems is partly luck.
      return score.after().value() < useful.score().low();
    }
    return complete && after != null && useful != null && lower(useful.loss(), after);
  }

  /** Whether its loss has {@link #worsened}, and no worker is to blame. */
  @JsonProperty(access = JsonProperty.Access.READ_ONLY)
  public boolean overfitted() {
    return worsened() && doubted == null && rewards == null;
  }

  private static boolean lower(double loss, double than) {
    return Double.isNaN(than) || loss * NOTICEABLE + TINY < than;
  }

  /** The {@link #warning} about the result, and those about the answers. */
  public List<String> warnings() {
    String unended =
        "The model does not end its held-out answer, so it may not stop"
            + " generating when it is served. Train for longer, or start from an instruct model,"
            + " and check with `data show` that each answer ends with a token that is learned.";
    String empty = "The model's held-out answer is empty. " + ScoreWarnings.ADVICE_IF_EMPTY;
    boolean counted = score != null && score.after() != null && score.after().empty() > 0;
    boolean silent =
        complete
            && question != null
            && !question.expected().isEmpty()
            && answer != null
            && answer.matches("[\\s…]*");
    return Stream.concat(
            Stream.of(warning(), endless ? unended : null, silent && !counted ? empty : null),
            warningsOfAnswers().stream())
        .filter(Objects::nonNull)
        .toList();
  }

  /** To end its answers is one of the things that a model learns from rewards. */
  private List<String> warningsOfAnswers() {
    if (score == null) {
      return List.of();
    }
    return (rewards == null
            ? score
            : new TaskScores(score.name(), null, score.after(), List.of(), score.failure()))
        .warnings();
  }

  /** What went wrong and what to do about it; null if the model has improved to the end. */
  @JsonProperty(access = JsonProperty.Access.READ_ONLY)
  public @Nullable String warning() {
    if (rewards != null) {
      return warningOfScore();
    }
    if (overfitted() && best != null) {
      return String.format(
          Locale.ROOT,
          "The model has overfitted: its validation loss was %.3f after %,d tokens and then rose to"
              + " %.3f. Use the best checkpoint instead of the last. Next time, train for fewer"
              + " epochs, on more data, or with a lower --lr.",
          best.loss(),
          best.tokens(),
          after);
    }
    if (worsened() && best != null) {
      return String.format(
          Locale.ROOT,
          "The model has become worse, perhaps because of %s: its validation loss was %.3f after"
              + " %,d tokens and then rose to %.3f. Use the best checkpoint instead of the last.",
          doubted,
          best.loss(),
          best.tokens(),
          after);
    }
    if (!complete || before == null || after == null || lower(after, before)) {
      return null;
    }
    if (doubted != null) {
      return "The model got no better, perhaps because of " + doubted + ". Train again without it.";
    }
    return lower(before, after)
        ? "The model got no better: its validation loss has risen. Lower --lr or train for"
            + " fewer epochs, and check that the validation data resembles the training data."
        : "The model got no better: its validation loss has hardly changed. If you have set --lr,"
            + " try its default. Otherwise train for more epochs or raise --lr, unless the model"
            + " knew the task already.";
  }

  private @Nullable String warningOfScore() {
    TaskScore first = score == null ? null : score.before();
    TaskScore last = score == null ? null : score.after();
    String cause = doubted == null ? "" : ", perhaps because of " + doubted;
    if (worsened() && best != null) {
      return "The model has become worse"
          + cause
          + ": its held-out score was "
          + TaskScores.shown(best.score(), last)
          + " and then fell to "
          + TaskScores.shown(last, best.score())
          + ". Use the best checkpoint instead of the last. Next time, lower --lr or raise"
          + " --batch.";
    }
    if (first == null
        || last == null
        || last.value() > first.value()
        || (last.share() && last.value() == 1)) {
      return null;
    }
    return "The model got no better on "
        + measuredOn
        + cause
        + (last.value() < first.low()
            ? ": its score has fallen. Lower --lr or raise --batch."
            : ". If the reward has risen, train for longer. If not, see in the report"
                + " whether good answers get higher rewards than bad ones.");
  }
}
