package org.estafette.training.reward;

import java.util.concurrent.atomic.AtomicBoolean;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.training.score.Grades;

/** Counts the answers in a row for which a reward has failed. */
final class FailureStreak {
  private static final int MOST_STEPS = 5;

  /** The same for a reward that has never worked. */
  private static final int MOST_FIRST_STEPS = 2;

  private final long answersOfStep;

  /** Whether the reward has worked for any worker. */
  private final AtomicBoolean worked;

  private long failed;

  FailureStreak(RewardTask.Size step) {
    this((long) step.problems() * step.group(), new AtomicBoolean());
  }

  private FailureStreak(long answersOfStep, AtomicBoolean worked) {
    this.answersOfStep = answersOfStep;
    this.worked = worked;
  }

  /** A new count for another worker of the same run. */
  FailureStreak another() {
    return new FailureStreak(answersOfStep, worked);
  }

  /** Whether the reward keeps failing, with these grades as the latest. */
  synchronized boolean isTooLongWith(Grades grades) {
    if (grades.allFailed()) {
      failed += grades.total().length;
    } else {
      failed = 0;
      worked.set(true);
    }
    return failed >= (worked.get() ? MOST_STEPS : MOST_FIRST_STEPS) * answersOfStep;
  }
}
