package org.estafette.training.monitor;

import java.util.List;
import java.util.function.Supplier;
import org.estafette.training.record.RewardProgress;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/** Keeps the held-out score of a run with rewards, and finds answers to show. */
final class RewardTracker {
  /** Each progress point stores its answers, which may be pages long. */
  private static final int CHARACTERS = 1000;

  private final int answersPerStep;
  private final Supplier<List<RewardedAnswer>> latest;
  private @Nullable TaskScore heldOut;

  RewardTracker(int answersPerStep, Supplier<List<RewardedAnswer>> latest) {
    this.answersPerStep = answersPerStep;
    this.latest = latest;
  }

  void validated(Validation result) {
    heldOut = result.heldOut() == null ? heldOut : result.heldOut();
  }

  RunMonitor.Snapshot.Rewarded now() {
    return new RunMonitor.Snapshot.Rewarded(answersPerStep, heldOut);
  }

  /**
   * For a progress point. If all workers keep their answers to themselves, it shows held-out ones.
   *
   * @param result null if the point has no validation
   */
  RewardProgress point(double batches, @Nullable Validation result) {
    List<RewardedAnswer> own = batches == 0 ? List.of() : latest.get();
    List<RewardedAnswer> shown = own.isEmpty() && result != null ? result.answers() : own;
    return new RewardProgress(
        now().answers(batches),
        result == null ? null : result.heldOut(),
        shown.stream()
            .map(a ->
                new RewardedAnswer(
                    ends(a.question()),
                    ends(a.expected()),
                    ends(a.answer()),
                    a.reward(),
                    a.cutOff()))
            .toList());
  }

  /** Drops the middle of a long text, since a result is at its end. */
  private static String ends(String text) {
    return text.codePointCount(0, text.length()) <= CHARACTERS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, CHARACTERS / 2))
            + " … "
            + text.substring(text.offsetByCodePoints(text.length(), -CHARACTERS / 2));
  }
}
