package org.estafette.training.validation;

import java.util.List;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.training.run.RunParts;

/**
 * Roughly what answers cost, in the tokens of examples that take as long to train on.
 *
 * @param prompt mean tokens of a problem
 * @param answer the tokens that an answer is assumed to have
 */
public record AnswerCost(double prompt, double answer, int problems, int group) {
  /** A token that is read or written needs no backward pass. */
  private static final double FORWARD = 0.5;

  /** Writing a token of each answer reads all weights from memory once. */
  private static final double WEIGHTS = 5;

  /** Models add words to a short result. */
  private static final double SHORTEST = 16;

  /** Assumes that answers are as long as the expected ones, or else half as long as they may be. */
  public static AnswerCost of(RunParts parts) {
    RewardTask.Size size = parts.rewards().orElseThrow().size();
    List<Example> all = ((ExampleDataset) parts.dataset()).examples().training();
    double length = all.stream().mapToInt(Example::length).average().orElse(1);
    double expected = all.stream().mapToInt(Example::counted).average().orElse(0);
    double answer = expected > 1 ? Math.max(SHORTEST, expected) : size.answerTokens() / 2.0;
    return new AnswerCost(
        length - expected, Math.min(answer, size.answerTokens()), size.problems(), size.group());
  }

  /** Of a step that learns from all its groups. */
  public double ofStep() {
    return (1 + FORWARD) * problems * (prompt + group * answer) + WEIGHTS * answer;
  }

  /** Of one answer to each of so many problems. */
  double ofHeldOut(int questions) {
    return FORWARD * questions * (prompt + answer) + WEIGHTS * answer;
  }
}
