package org.estafette.algorithm.reward;

import java.util.List;
import org.estafette.algorithm.model.AnswerPasses;
import org.estafette.algorithm.model.Decoder;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/** The loss of one step's turns on a built-in decoder, and its gradient. */
public final class GrpoStep {

  private final Grpo method;
  private final List<ScoredTurn> learned;
  private final AnswerPasses passes;
  private final int answerTokens;

  public GrpoStep(Device device, Decoder model, Grpo method, Turns turns) {
    this.method = method;
    this.answerTokens = turns.stepTokens();
    this.learned = turns.learned();
    List<AnswerPasses.Answer> answers =
        learned.stream()
            .map(one -> new AnswerPasses.Answer(one.context(), one.completion().tokens()))
            .toList();
    this.passes = new AnswerPasses(device, model, answers, method.temperature());
  }

  /** What {@link #lossAndGradient} needs of a reference model with these parameters. */
  double[][] logProbabilities(DeviceVector parameters) {
    return passes.logProbabilities(parameters);
  }

  /**
   * Writes the gradient, and returns the loss.
   *
   * @param reference the reference model's log-probabilities, by answer and token; only a KL term
   *     reads them
   */
  public double lossAndGradient(
      double[][] reference, DeviceVector parameters, DeviceVector gradient) {
    double[] loss = {0};
    AnswerPasses.TokenWeights weights =
        (answer, index, logP) -> {
          ScoredTurn one = learned.get(answer);
          double advantage = one.advantages()[index];
          double logQ = one.completion().logProbabilities()[index];
          double logReference = method.beta() > 0 ? reference[answer][index] : logP;
          loss[0] += method.loss(advantage, logP, logQ, logReference) / answerTokens;
          return method.weight(advantage, logP, logQ, logReference) / answerTokens;
        };
    passes.gradient(weights, parameters, gradient);
    return loss[0];
  }
}
