package org.estafette.algorithm.reward;

/** The names under which a step reports on its answers. Each step counts the same in a mean. */
public final class RewardFigures {
  /** The mean of the weighted sum of the rewards. */
  public static final String REWARD = "reward";

  /** Precedes the name of one of several rewards. */
  public static final String PART = "reward/";

  /** The mean number of tokens in an answer. */
  public static final String LENGTH = "answer_tokens";

  /** The share of answers that were cut off. */
  public static final String CUT_OFF = "cut_off";

  /** The share of groups whose answers all have the same reward. */
  public static final String EQUAL_GROUPS = "equal_groups";

  /** The mean of −log p over the sampled tokens, which estimates their entropy in nats. */
  public static final String ENTROPY = "entropy";

  /** The share of groups that were drawn a second time. */
  public static final String REDRAWN = "redrawn";

  /** The share of answers for which a reward function has failed. */
  public static final String FAILED = "reward_failed";

  private RewardFigures() {}
}
