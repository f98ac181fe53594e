package org.estafette.algorithm.reward;

/** Says how much better than the others of its group an answer is. */
@FunctionalInterface
public interface Advantages {
  /** The reward minus the group's mean. */
  Advantages CENTRED = group -> group.centred(1);

  /** The centred reward in standard deviations of the group, as in GRPO. */
  Advantages STANDARDIZED = group -> group.centred(group.deviation() + 1e-4);

  /** One for each answer; 0 for an answer without a reward. */
  double[] of(Group group);
}
