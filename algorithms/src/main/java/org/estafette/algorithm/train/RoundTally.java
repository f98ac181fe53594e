package org.estafette.algorithm.train;

import java.util.Map;
import org.estafette.memory.Coverage;

/** The counts of a round that is under way. Mutable, because a step must not allocate. */
public final class RoundTally {
  private int steps;
  private long tokens;
  private long counted;
  private double meanLoss = Double.NaN;
  private double learningRate = Double.NaN;

  /** Sets the counts after a step; what is unknown is NaN. */
  public void set(int steps, long tokens, double meanLoss, double learningRate) {
    set(steps, tokens, tokens, meanLoss, learningRate);
  }

  /** Sets the counts after a step of which only {@code counted} tokens enter the loss. */
  public void set(int steps, long tokens, long counted, double meanLoss, double learningRate) {
    this.steps = steps;
    this.counted = counted;
    this.tokens = tokens;
    this.meanLoss = meanLoss;
    this.learningRate = learningRate;
  }

  /** The counts as {@link LocalTrainer#soFar} returns them. */
  public TrainedRound round(double gradientNorm) {
    boolean unknown = Double.isNaN(meanLoss);
    return new TrainedRound(
        steps,
        tokens,
        meanLoss,
        Double.NaN,
        0,
        learningRate,
        gradientNorm,
        unknown,
        counted,
        Coverage.ALL,
        Map.of());
  }
}
