package org.estafette.algorithm.reward;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.model.AnswerPasses;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Decoder;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/** The loss of one step's groups on a built-in decoder, and its gradient. */
public final class GrpoStep {
  /** An answer that has a gradient. */
  private record Learned(int[] prompt, Completion answer, double advantage) {}

  private final Grpo method;
  private final List<Learned> learned = new ArrayList<>();
  private final AnswerPasses passes;
  private final int answerTokens;

  public GrpoStep(Device device, Decoder model, Grpo method, List<Group> groups) {
    this.method = method;
    this.answerTokens = groups.stream().mapToInt(Group::answerTokens).sum();
    for (Group group : groups) {
      double[] advantages = method.advantages(group);
      for (int i = 0; i < advantages.length; i++) {
        if (advantages[i] != 0 || method.beta() > 0) {
          learned.add(new Learned(group.prompt(), group.answers().get(i), advantages[i]));
        }
      }
    }
    List<AnswerPasses.Answer> answers =
        learned.stream()
            .map(one -> new AnswerPasses.Answer(one.prompt, one.answer.tokens()))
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
          Learned one = learned.get(answer);
          double logQ = one.answer.logProbabilities()[index];
          double logReference = method.beta() > 0 ? reference[answer][index] : logP;
          loss[0] += method.loss(one.advantage, logP, logQ, logReference) / answerTokens;
          return method.weight(one.advantage, logP, logQ, logReference) / answerTokens;
        };
    passes.gradient(weights, parameters, gradient);
    return loss[0];
  }
}
