package org.estafette.training.validation;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.training.run.RunParts;

/**
 * Roughly what answers cost, in the tokens of examples that take as long to train on.
 *
 * @param prompt mean tokens of a problem
 * @param shared those of them that all problems begin with, which a step reads once
 * @param answer the tokens that an answer is assumed to have
 * @param trained the share of the groups that are assumed to need a backward pass
 */
public record AnswerCost(
    double prompt, double shared, double answer, int problems, int group, double trained) {
  /** A token that is read or written needs no backward pass. */
  private static final double FORWARD = 0.5;

  /** Writing a token of each answer reads all weights from memory once. */
  private static final double WEIGHTS = 5;

  /** Models add words to a short result. */
  private static final double SHORTEST = 16;

  /** The answers of a group tend to begin with so many equal tokens, which are computed once. */
  private static final double AGREED = 10;

  /** The share of groups with unequal rewards, over a run. Only a KL term trains on the others. */
  private static final double UNEQUAL = 0.5;

  /** Assumes that answers are as long as the expected ones, or else half as long as they may be. */
  public static AnswerCost of(RunParts parts) {
    RewardTask.Size size = parts.rewards().orElseThrow().size();
    List<Example> all = ((ExampleDataset) parts.dataset()).examples().training();
    double length = all.stream().mapToInt(Example::length).average().orElse(1);
    double expected = all.stream().mapToInt(Example::counted).average().orElse(0);
    double answer = expected > 1 ? Math.max(SHORTEST, expected) : size.answerTokens() / 2.0;
    return new AnswerCost(
        length - expected,
        Math.min(length - expected, commonPrefix(all)),
        Math.min(answer, size.answerTokens()),
        size.problems(),
        size.group(),
        parts.plan().needsReference() ? 1 : UNEQUAL);
  }

  static int commonPrefix(List<Example> examples) {
    int shortest = examples.stream().mapToInt(Example::length).min().orElse(0);
    return (int)
        IntStream.range(0, shortest)
            .takeWhile(at ->
                examples.stream().allMatch(one -> one.token(at) == examples.getFirst().token(at)))
            .count();
  }

  /** Of an average step. The first ones take longer, because their answers differ more. */
  public double ofStep() {
    double ofGroup = answer + (group - 1) * Math.max(0, answer - AGREED);
    return (trained + FORWARD) * rows(problems, ofGroup) + WEIGHTS * answer;
  }

  /** Of one answer to each of so many problems. */
  double ofHeldOut(int questions) {
    return FORWARD * rows(questions, answer) + WEIGHTS * answer;
  }

  private double rows(int prompts, double afterEach) {
    return shared + prompts * (prompt - shared + afterEach);
  }
}
