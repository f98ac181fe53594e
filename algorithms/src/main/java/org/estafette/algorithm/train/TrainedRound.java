package org.estafette.algorithm.train;

import java.util.Map;
import org.apiguardian.api.API;
import org.estafette.memory.Coverage;

/**
 * What a trainer did in one round.
 *
 * @param tokens tokens seen, without padding
 * @param meanLoss mean training loss over all that counted, in nats; NaN if nothing did
 * @param lastLoss training loss of the last step
 * @param rate sum of the steps' learning rates
 * @param learningRate of the last step; NaN if only the user's process knows it
 * @param gradientNorm L2 norm of the last step's gradient before clipping; NaN if it was not
 *     measured
 * @param lossUnknown whether the loss is NaN only because the user's process reported none, or
 *     because no target counted
 * @param counted terms of the loss: the tokens that count in it, or pairs of preferences
 * @param coverage the parameters that it trained
 * @param figures further numbers for display, by {@linkplain
 *     org.estafette.algorithm.model.Model#reportFigures name}
 */
@API(status = API.Status.STABLE)
public record TrainedRound(
    int steps,
    long tokens,
    double meanLoss,
    double lastLoss,
    double rate,
    double learningRate,
    double gradientNorm,
    boolean lossUnknown,
    long counted,
    Coverage coverage,
    Map<String, Double> figures) {
  /**
   * @throws IllegalArgumentException if there are too many figures, or a name is not allowed
   */
  public TrainedRound {
    figures = Figures.copyOf(figures);
  }

  /** Without the diagnostic values. */
  public TrainedRound(int steps, long tokens, double meanLoss, double lastLoss, double rate) {
    this(
        steps,
        tokens,
        meanLoss,
        lastLoss,
        rate,
        Double.NaN,
        Double.NaN,
        false,
        tokens,
        Coverage.ALL,
        Map.of());
  }

  public boolean diverged() {
    return !lossUnknown && !Double.isFinite(meanLoss);
  }

  public TrainedRound covering(Coverage trained) {
    return copy(tokens, counted, trained, figures);
  }

  public TrainedRound withFigures(Map<String, Double> named) {
    return named.equals(figures) ? this : copy(tokens, counted, coverage, named);
  }

  TrainedRound withTokens(long seen, long terms) {
    return copy(seen, terms, coverage, figures);
  }

  private TrainedRound copy(long seen, long terms, Coverage trained, Map<String, Double> named) {
    return new TrainedRound(
        steps,
        seen,
        meanLoss,
        lastLoss,
        rate,
        learningRate,
        gradientNorm,
        lossUnknown,
        terms,
        trained,
        named);
  }
}
