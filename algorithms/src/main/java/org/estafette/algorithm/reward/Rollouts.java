package org.estafette.algorithm.reward;

import java.util.List;
import java.util.Map;
import org.estafette.algorithm.model.Sampler;

/** Gives one worker the groups of its steps. */
@FunctionalInterface
public interface Rollouts {
  /**
   * @param tokens of the run's data that the step has used
   * @param figures for display, under the names of {@link RewardFigures}
   */
  record Step(List<Group> groups, int tokens, Map<String, Double> figures) {}

  /** The steps that follow are consecutive and end before that one, so one may be sampled early. */
  default void beginRound(long end) {}

  /**
   * Has the model answer the problems of a step, and rewards the answers. The same model gives the
   * same answers in the same step.
   */
  Step collect(Sampler model, int shard, long step);
}
