package org.estafette.training.reward;

import java.util.List;
import org.estafette.training.score.Grades;

/** Rewards the answers of a worker. */
@FunctionalInterface
interface Grader {
  /** No earlier group will be asked for any more. */
  default void beginRound() {}

  /** A group is finished, while others of its step may still be sampled. */
  default void submit(SampledGroup group) {}

  /**
   * Whether the worker had better go on sampling, after it has waited at most so long for these.
   */
  default boolean isLate(List<SampledGroup> step, long nanos) {
    return false;
  }

  /** Waits at most so long for the last step of a round, after which there is nothing to sample. */
  default void idle(List<SampledGroup> step, long nanos) {}

  /** How long {@link #idle} has waited in this round. */
  default long idleNanos() {
    return 0;
  }

  /**
   * The rewards of groups that were submitted.
   *
   * @throws org.estafette.training.config.setting.ConfigException if a reward keeps failing
   */
  Grades grade(List<SampledGroup> step);
}
