package org.estafette.algorithm.outer;

/**
 * What the scheduler's weights must know of an outer rule.
 *
 * @param plain whether it only subtracts each push. Only then may the pushes in flight weigh more
 *     than their mean, and long rounds get a momentum of their own
 * @param divisor the N by which the rule divides each push, because it takes the mean of N
 */
public record RuleTraits(boolean plain, int divisor) {
  public static RuleTraits of(OuterOptimizer outer) {
    return switch (outer) {
      case AveragingOuter averaging -> of(averaging.delegate());
      case LinearOuter linear -> new RuleTraits(linear.isPlain(), divisor(linear.rule()));
      default -> new RuleTraits(false, 1);
    };
  }

  private static int divisor(OuterRule rule) {
    return switch (rule) {
      case DelayedNesterov _, Rules.BufferedNesterov _, Rules.FedBuff _ -> rule.period();
      default -> 1;
    };
  }
}
