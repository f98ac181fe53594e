package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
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

  /**
   * The checkpoint with the lowest validation loss or, with rewards, the highest score.
   *
   * @param loss NaN with rewards
   * @param tokens that it was trained on
   * @param checkpoint relative to the run folder
   * @param score null without rewards
   * @param estimated whether the figure is that of a worker's copy, as it can be after a stop
   */
  public record Best(
      double loss,
      long tokens,
      String checkpoint,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TaskScore score,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean estimated) {}

  /**
   * The answers from which a run has learned.
   *
   * @param answers of all steps
   * @param figures of the last steps, by name, such as "reward"
   * @param shares of the machines; null if they are unknown
   */
  public record Rewards(long answers, Map<String, Double> figures, @Nullable AnswerShares shares) {}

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
    return trend().usefulBest();
  }

  private Trend trend() {
    return Trend.of(this, score, Trend.Chance.UNTESTED);
  }

  /** Whether the final model is worse than an earlier one that had learned something. */
  public boolean worsened() {
    return trend().worsened();
  }

  /** Whether its loss has {@link #worsened}, and no worker is to blame. */
  @JsonProperty(access = JsonProperty.Access.READ_ONLY)
  public boolean overfitted() {
    return worsened() && doubted == null && rewards == null;
  }

  /** The {@link #warning} about the result, and those about the answers. */
  public List<String> warnings() {
    return Stream.concat(Stream.ofNullable(warning()), answerWarnings().stream()).toList();
  }

  /** The warnings about answers that do not end, are empty, or have no score. */
  public List<String> answerWarnings() {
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
            Stream.of(endless ? unended : null, silent && !counted ? empty : null),
            warningsOfAnswers().stream())
        .filter(Objects::nonNull)
        .toList();
  }

  /** To end its answers is one of the things that a model learns from rewards. */
  private List<String> warningsOfAnswers() {
    if (score == null) {
      return List.of();
    }
    boolean failed = score.before() != null && score.before().failed() > 0;
    return (rewards == null || failed
            ? score
            : new TaskScores(score.name(), null, score.after(), List.of(), score.failure()))
        .warnings();
  }

  /**
   * What went wrong and what to do about it; null if the model has improved to the end. The run's
   * {@link Verdict} says more, and knows which differences are within chance.
   */
  @JsonProperty(access = JsonProperty.Access.READ_ONLY)
  public @Nullable String warning() {
    TaskScore first = score == null ? null : score.before();
    TaskScore last = score == null ? null : score.after();
    boolean smallFall =
        first != null
            && last != null
            && last.value() < first.value()
            && last.value() >= first.low();
    return Trend.of(this, rewards == null ? null : score, new Trend.Chance(false, smallFall))
        .findings(doubted)
        .stream()
        .map(Verdict.Finding::text)
        .findFirst()
        .orElse(null);
  }
}
