package org.estafette.training.reward;

import java.util.List;
import org.estafette.training.score.Grades;

/** Rewards answers. It takes only numbers, so that any machine with the problems can do it. */
interface Grader {
  /**
   * @param problem its index in the training data
   * @param tokens with the stop token, unless the answer was cut off
   */
  record Attempt(int problem, int[] tokens) {}

  /**
   * @param step of the run
   * @throws org.estafette.actor.config.ConfigException if a reward keeps failing
   */
  Grades grade(List<Attempt> attempts, long step);
}
