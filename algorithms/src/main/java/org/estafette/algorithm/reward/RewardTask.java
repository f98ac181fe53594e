package org.estafette.algorithm.reward;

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
   */
  Rollouts rollouts(int worker);
}
