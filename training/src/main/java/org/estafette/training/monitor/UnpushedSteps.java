package org.estafette.training.monitor;

/**
 * Local steps that are not in the run's model yet.
 *
 * @param meanLoss NaN if unknown
 * @param at seconds of the run when the newest of them was reported
 * @param counted tokens over which the mean is taken; 0 if unknown
 * @param batches their samples, counted in whole batches
 */
public record UnpushedSteps(
    long steps, long tokens, double meanLoss, double at, long counted, double batches) {

  /** Without the counted tokens. */
  public UnpushedSteps(long steps, long tokens, double meanLoss, double at) {
    this(steps, tokens, meanLoss, at, 0, (double) steps);
  }

  /** These steps, if each has that share of a whole batch. */
  UnpushedSteps withShare(double share) {
    return new UnpushedSteps(steps, tokens, meanLoss, at, counted, steps * share);
  }

  UnpushedSteps plus(UnpushedSteps other) {
    long both = steps + other.steps;
    double loss = (steps * meanLoss + other.steps * other.meanLoss) / both;
    if (!Double.isFinite(loss)) {
      loss = Double.isFinite(meanLoss) ? meanLoss : other.meanLoss;
    }
    return new UnpushedSteps(
        both, tokens + other.tokens, loss, Math.max(at, other.at), 0, batches + other.batches);
  }
}
