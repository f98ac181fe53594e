package org.estafette.training.reward;

import org.estafette.algorithm.reward.RewardTask;
import org.estafette.training.score.Grades;

/** Counts the answers in a row for which a reward has failed. */
final class FailureStreak {
  private static final int MOST_STEPS = 5;

  /** The same for a reward that has never worked. */
  private static final int MOST_FIRST_STEPS = 2;

  private final long answersOfStep;
  private long left;

  FailureStreak(RewardTask.Size step) {
    this.answersOfStep = (long) step.problems() * step.group();
    this.left = MOST_FIRST_STEPS * answersOfStep;
  }

  /** Whether the reward keeps failing, with these grades as the latest. */
  synchronized boolean isTooLongWith(Grades grades) {
    left = grades.allFailed() ? left - grades.total().length : MOST_STEPS * answersOfStep;
    return left <= 0;
  }
}
