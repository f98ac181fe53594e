package org.estafette.training.record.summary;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.format.data.file.Phrases;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Compares the model that a run began with, its best one and its latest one, on held-out data.
 *
 * @param before the first model's loss; null if it is unknown, and with rewards
 * @param after the latest model's; null before the first validation, and with rewards
 * @param score of the first and the latest model's answers; null if the run has none
 * @param complete whether the latest model is the final one
 * @param measuredOn the data, in words
 */
public record Trend(
    Start start,
    @Nullable Double before,
    @Nullable Double after,
    FineTuneResult.@Nullable Best best,
    @Nullable TaskScores score,
    boolean complete,
    String measuredOn,
    Chance chance) {
  /** Losses that differ by less than this count as equal, which matters near 0. */
  private static final double TINY = 0.001;

  /** What a run begins with, and so by how much its loss may end above its lowest. */
  public enum Start {
    PRETRAINED(FineTuneResult.NOTICEABLE, TINY),
    /** Its curve is noisier. */
    RANDOM(1.1, 0.02),
    /** The scripts take turns to validate, perhaps on different data. */
    SCRIPT(1.5, 0.2);

    private final double factor;
    private final double margin;

    Start(double factor, double margin) {
      this.factor = factor;
      this.margin = margin;
    }
  }

  /** Whether a paired test has found that chance could explain the change from before to after. */
  public record Chance(boolean loss, boolean score) {
    /** For figures whose single measurements are not known. */
    public static final Chance UNTESTED = new Chance(false, false);
  }

  /** That of a fine-tune. */
  public static Trend of(FineTuneResult result, @Nullable TaskScores score, Chance chance) {
    return new Trend(
        Start.PRETRAINED,
        result.before(),
        result.after(),
        result.best(),
        score,
        result.complete(),
        result.measuredOn(),
        chance);
  }

  /** Whether a loss is NaN, or exceeds another by more than that factor and margin. */
  private static boolean above(double loss, double other, double factor, double margin) {
    // A script's loss may be negative.
    return Double.isNaN(loss) || loss > other + (factor - 1) * Math.abs(other) + margin;
  }

  private static boolean above(double loss, double other) {
    return above(loss, other, FineTuneResult.NOTICEABLE, TINY);
  }

  private @Nullable TaskScore firstScore() {
    return score == null ? null : score.before();
  }

  private @Nullable TaskScore latestScore() {
    return score == null ? null : score.after();
  }

  /** The best checkpoint if it has learned something; otherwise null. */
  public FineTuneResult.@Nullable Best usefulBest() {
    TaskScore first = firstScore();
    if (best != null && best.score() != null && first != null) {
      return best.score().value() > first.value() ? best : null;
    }
    return best != null && (before == null || above(before, best.loss())) ? best : null;
  }

  /**
   * Whether the latest model is worse than an earlier one that had learned something. In the middle
   * of a run the loss is noisier.
   */
  boolean worsened() {
    FineTuneResult.Best useful = usefulBest();
    TaskScore latest = latestScore();
    if (useful != null && useful.score() != null && latest != null) {
      // The highest of many scores on few problems is partly luck.
      return complete
          ? latest.value() < useful.score().low()
          : latest.high() < useful.score().low();
    }
    return after != null
        && useful != null
        && (complete
            ? above(after, useful.loss(), start.factor, start.margin)
            : above(after, useful.loss(), start.factor + 0.2, start.margin + 0.05));
  }

  /** Says if the latest model is so bad that noise in the middle of a run cannot explain it. */
  public Optional<String> alarm() {
    TaskScore first = firstScore();
    TaskScore latest = latestScore();
    if (after == null) {
      return Stream.of(chance.score() ? null : first, best == null ? null : best.score())
          .filter(earlier -> earlier != null && latest != null && latest.high() < earlier.low())
          .map(earlier ->
              Texts.format(
                  "held-out score has fallen from %s to %s",
                  TaskScores.shown(earlier, latest), TaskScores.shown(latest, earlier)))
          .findFirst();
    }
    if (best != null && above(after, best.loss(), 2, 0.5)) {
      return Optional.of(rise(best.loss(), after));
    }
    return before != null && above(after, before, 1.2, 0.1)
        ? Optional.of(rise(before, after))
        : Optional.empty();
  }

  private static String rise(double from, double to) {
    return Texts.format("validation loss has risen from %.3f to %.3f", from, to);
  }

  /** Whether the latest model has measured worse than the first, if only by a little. */
  private boolean belowStart() {
    return after == null ? scoreFell() : before != null && above(after, before, 1, TINY);
  }

  private boolean scoreFell() {
    TaskScore first = firstScore();
    TaskScore latest = latestScore();
    return first != null
        && latest != null
        && (complete
            ? latest.value() < first.value()
            : !chance.score() && latest.high() < first.low());
  }

  /** Never a model that has measured worse than the first. */
  public Verdict.Recommended recommended() {
    if (after != null && scoreFell() && !chance.score()) {
      return Verdict.Recommended.NONE; // The best one was chosen by its loss, and has no score.
    }
    if (worsened() || (belowStart() && usefulBest() != null)) {
      return Verdict.Recommended.BEST;
    }
    return belowStart() || (after != null && !Double.isFinite(after))
        ? Verdict.Recommended.NONE
        : Verdict.Recommended.LAST;
  }

  /**
   * What went wrong, the most important first; empty if the model has improved to the end.
   *
   * @param doubted a worker whose doubtful pushes are in the model; null if there is none
   */
  public List<Verdict.Finding> findings(@Nullable String doubted) {
    String cause = doubted == null ? "" : ", perhaps because of " + doubted;
    return Stream.of(after == null ? null : ofLoss(after, cause), ofScore(cause))
        .filter(Objects::nonNull)
        .toList();
  }

  private Verdict.@Nullable Finding ofLoss(double loss, String cause) {
    if (best != null && recommended() == Verdict.Recommended.BEST) {
      boolean diverged = above(loss, before == null ? best.loss() : before, 2, 0.5);
      boolean overfitted = start == Start.PRETRAINED && cause.isEmpty() && !diverged;
      FindingKind kind = belowStart() ? FindingKind.WORSE_THAN_START : FindingKind.WORSE_THAN_BEST;
      String advice =
          diverged
              ? " Next time, lower --lr."
              : " Next time, train for fewer epochs, on more data, or with a lower --lr.";
      return kind.of(
          Texts.format(
              "The model has %s%s: its validation loss was %.3f after %,d tokens and then rose"
                  + " to %.3f%s. Use the best checkpoint instead of the last.%s",
              overfitted ? "overfitted" : diverged ? "diverged" : "become worse",
              cause,
              best.loss(),
              best.tokens(),
              loss,
              belowStart()
                  ? Texts.format(", which is worse than the %.3f at the start", before)
                  : "",
              cause.isEmpty() ? advice : ""));
    }
    if (before == null) {
      return Double.isFinite(loss)
          ? null
          : FindingKind.DIVERGED.of(
              Texts.format(
                  "The model has diverged%s: its validation loss is %s. Lower the learning rate.",
                  cause, loss));
    }
    if (above(loss, before) || (!complete && belowStart())) {
      return FindingKind.WORSE_THAN_START.of(
          (complete ? "The model is" : "At its last validation, the model was")
              + " worse than at the start"
              + cause
              + ": its "
              + rise(before, loss)
              + "."
              + insteadOfLast()
              + (cause.isEmpty()
                  ? " Lower --lr or train for fewer epochs, and check that the validation data"
                      + " resembles the training data."
                  : " Train again without that worker."));
    }
    if (complete && !above(before, loss)) {
      return FindingKind.NO_GAIN.of(
          !cause.isEmpty()
              ? "The model got no better" + cause + ". Train again without it."
              : "The model got no better: its validation loss has hardly changed. If you have set"
                  + " --lr, try its default. Otherwise train for more epochs or raise --lr"
                  + (start == Start.PRETRAINED
                      ? ", unless the model knew the task already."
                      : "."));
    }
    return complete && chance.loss()
        ? FindingKind.WITHIN_CHANCE.of(
            Texts.format(
                "The fall of the validation loss from %.3f to %.3f is within chance on %s. Hold out"
                    + " more data, or train for longer.",
                before, loss, measuredOn))
        : null;
  }

  private Verdict.@Nullable Finding ofScore(String cause) {
    TaskScore first = firstScore();
    TaskScore last = latestScore();
    boolean fell = scoreFell() && !chance.score();
    if (after == null && best != null && worsened()) {
      FindingKind kind = fell ? FindingKind.WORSE_THAN_START : FindingKind.WORSE_THAN_BEST;
      return kind.of(
          Texts.format(
              "The model has become worse%s: its held-out score was %s and then fell to %s. Use"
                  + " the best checkpoint instead of the last. Next time, lower --lr or raise"
                  + " --batch.",
              cause, TaskScores.shown(best.score(), last), TaskScores.shown(last, best.score())));
    }
    if (first == null || last == null || !(complete || scoreFell())) {
      return null;
    }
    String change =
        " from " + TaskScores.shown(first, last) + " to " + TaskScores.shown(last, first);
    if (fell) {
      return FindingKind.WORSE_THAN_START.of(
          Texts.format(
              "The model is worse than at the start%s: its held-out score has fallen%s.%s Lower"
                  + " --lr or raise --batch.",
              cause, change, insteadOfLast()));
    }
    if (after == null && last.value() <= first.value() && !(last.share() && last.value() == 1)) {
      return FindingKind.NO_GAIN.of(
          "The model got no better on "
              + measuredOn
              + cause
              + (scoreFell()
                  ? ": its score has fallen, though within chance." + insteadOfLast()
                  : ".")
              + " If the reward has risen, train for longer. If not, see in the report whether good"
              + " answers get higher rewards than bad ones.");
    }
    return chance.score() && last.value() != first.value()
        ? FindingKind.WITHIN_CHANCE.of(
            Texts.format(
                "The change of the score%s is within chance on %s. Hold out more, up to"
                    + " evaluation.questions, or train for longer.",
                change, Phrases.count(last.answers(), "held-out answer")))
        : null;
  }

  private String insteadOfLast() {
    if (recommended() == Verdict.Recommended.BEST) {
      return " Use the best checkpoint instead of the last.";
    }
    return start == Start.PRETRAINED
        ? " Keep the model that you began with (--model), which has done better."
        : " Do not use it.";
  }
}
