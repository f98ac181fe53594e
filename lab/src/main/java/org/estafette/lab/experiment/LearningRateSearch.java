package org.estafette.lab.experiment;

import java.util.Comparator;
import java.util.List;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.memory.Float64Vector;

/**
 * The result of a grid search for the learning rate that reaches a target error fastest.
 *
 * @param rounds after which the error stays below the target; {@link #NEVER} if no rate reached it
 * @param rate the best learning rate; NaN if none reached the target
 */
record LearningRateSearch(int rounds, double rate) {
  static final int NEVER = -1;

  /** Rounds for which the error must stay below the target. */
  static final int STABLE_ROUNDS = 200;

  boolean reached() {
    return rounds != NEVER;
  }

  /** The rounds, or {@code limit} as a lower bound if the target was not reached. */
  int atLeast(int limit) {
    return reached() ? rounds : limit;
  }

  /**
   * Tries the grid from the largest rate down, abandoning a rate as soon as it cannot beat the best
   * one.
   *
   * @param target error below which the workers' mean must stay
   * @param limit maximum rounds of a run
   */
  static LearningRateSearch of(
      MethodVariant variant, RandomQuadratics task, double target, int limit) {
    LearningRateSearch best = new LearningRateSearch(NEVER, Double.NaN);
    // The rates are 2^(k/4), as in the reference sweep: from 4 down to 0.0005.
    for (int k = 8; k >= -44; k--) {
      double rate = Math.pow(2, k / 4.0);
      int rounds = rounds(variant, task, rate, target, best.atLeast(limit + 1), limit);
      if (rounds != NEVER) {
        best = new LearningRateSearch(rounds, rate);
      }
    }
    return best;
  }

  /** The median of several instances of one kind. */
  static LearningRateSearch median(
      MethodVariant variant, List<RandomQuadratics> tasks, double target, int limit) {
    return tasks.stream()
        .map(task -> of(variant, task, target, limit))
        .sorted(Comparator.comparingInt(t -> t.atLeast(limit + 1)))
        .toList()
        .get(tasks.size() / 2);
  }

  /** Rounds at one rate; {@link #NEVER} if they are not fewer than {@code toBeat}. */
  private static int rounds(
      MethodVariant variant,
      RandomQuadratics task,
      double rate,
      double target,
      int toBeat,
      int limit) {
    double divergedAbove = 1e6 * Math.max(1, task.error(Float64Vector.zeros(task.dimension())));
    int below = 0;
    try (LockStep run = variant.start(task, rate)) {
      for (int t = 1; t <= limit; t++) {
        run.round();
        double error = task.error(run.mean());
        if (!(error < target)) {
          if (t + 1 >= toBeat || !(error < divergedAbove)) {
            return NEVER;
          }
          below = 0;
        } else if (++below == STABLE_ROUNDS) {
          return t - below + 1;
        }
      }
    }
    return below > 0 ? limit - below + 1 : NEVER;
  }
}
