package org.estafette.algorithm.reward;

import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.train.StepSource;

/** The problems and rewards of a run, as an engine sees them. */
public interface RewardTask {
  /**
   * The largest step, for which an engine needs memory.
   *
   * @param group answers to each problem
   * @param answerTokens of an answer, unless it turns out to reason
   * @param tokens of a prompt and one answer together, even if it does
   */
  record Size(int problems, int group, int promptTokens, int answerTokens, int tokens) {}

  Grpo method();

  Size size();

  /**
   * @param worker its index at this node
   * @param model draws with that worker's current parameters
   */
  StepSource<Turns> steps(int worker, Sampler model);
}
