package org.estafette.training.monitor;

/**
 * The moving average that is shown as the training loss. It reaches back about ten rounds, but no
 * more than about a tenth of the run: a run of a few long rounds would otherwise show the loss of
 * its first one until it ends.
 */
final class LossAverage {
  /** The weight of a short round. */
  private static final double LEAST_WEIGHT = 0.1;

  /** The share of the run that replaces all before it. */
  private static final double SPAN = 0.1;

  private LossAverage() {}

  /** The average after a round of that many tokens; {@code average} is NaN before the first. */
  static double afterRound(double average, double loss, long tokens, long budgetTokens) {
    return blend(average, loss, ofRound(tokens, budgetTokens));
  }

  /** The weight of a round of that many tokens. */
  static double ofRound(long tokens, long budgetTokens) {
    return Math.max(LEAST_WEIGHT, weight(tokens, budgetTokens));
  }

  /**
   * The loss at which a round has arrived. That is its mean, unless it is so long that the mean is
   * out of date.
   *
   * @param before an earlier report of the same round
   * @param atBefore this loss at that report
   */
  static double withinRound(
      UnpushedSteps before, double atBefore, UnpushedSteps now, long budgetTokens) {
    if (weight(now.tokens(), budgetTokens) < 1
        || before.counted() == 0
        || !Double.isFinite(now.meanLoss())) {
      return now.meanLoss();
    }
    long counted = now.counted() - before.counted();
    if (counted <= 0) {
      return atBefore;
    }
    double sum = now.meanLoss() * now.counted() - before.meanLoss() * before.counted();
    return blend(atBefore, sum / counted, weight(now.tokens() - before.tokens(), budgetTokens));
  }

  private static double weight(long tokens, long budgetTokens) {
    return Math.clamp(tokens / (SPAN * Math.max(1, budgetTokens)), 0, 1);
  }

  private static double blend(double average, double newest, double weight) {
    if (!Double.isFinite(newest)) {
      return average;
    }
    return Double.isFinite(average) ? (1 - weight) * average + weight * newest : newest;
  }
}
