package org.estafette.algorithm.reward;

import java.util.List;
import java.util.Map;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.train.StepSamples;

/** Gives one worker the groups of its steps. */
@FunctionalInterface
public interface Rollouts {
  /**
   * @param tokens of the run's data that the step has used
   * @param figures for display, under the names of {@link RewardFigures}
   */
  record Step(List<Group> groups, int tokens, Map<String, Double> figures) {}

  /**
   * The steps that follow are consecutive and end before that sample, so one may be sampled early.
   */
  default void beginRound(long end) {}

  /**
   * Has the model answer the problems of a step, and rewards the answers. The same model gives the
   * same answers to a sample, however the steps are divided.
   */
  Step collect(Sampler model, StepSamples samples);
}
