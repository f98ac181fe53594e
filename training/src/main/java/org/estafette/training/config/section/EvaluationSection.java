package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.setting.ConfigException;

/**
 * {@code estafette.evaluation}.
 *
 * @param judge the score of a fine-tune's answers, built in or a reward function; empty for none
 * @param answerTokens the limit for a scored answer; 0 for one that follows the expected answer
 */
public record EvaluationSection(
    double every, int batches, int sample, String judge, int questions, int answerTokens) {
  /** Without a limit of the user's, so many tokens of reasoning do not count towards the limit. */
  public static final int REASONING_TOKENS = 2048;

  /** The judge of a run that learns from rewards and has no other: their weighted sum. */
  public static final String BY_REWARDS = "rewards";

  private static final Option<Double> EVERY =
      Option.number(
          "evaluation.every",
          0.05,
          Range.aboveUpTo(0, 1),
          "Share of the run between two validations. A short fine-tune raises the default.");
  private static final Option<Integer> BATCHES =
      Option.integer(
          "evaluation.batches",
          16,
          Range.atLeast(1),
          "Batches per validation. A fine-tune adapts the default to its length.");
  private static final Option<Integer> SAMPLE =
      Option.integer(
          "evaluation.sample",
          200,
          Range.within(0, 10_000),
          "Tokens of sample text generated per validation. A short fine-tune lowers the default.");

  private static final Option<String> SCORE =
      Option.text(
              "evaluation.score",
              "",
              "Judges a fine-tune's answers to held-out chats, before and after"
                  + " (docs/validation.md).")
          .where(
              "exact, number, json, tool-call, regex:PATTERN, or \"\" for none",
              score -> score.isEmpty() || isBuiltIn(score));
  private static final Option<String> REWARD =
      Option.text("evaluation.reward", "", "A Python function that judges them instead.")
          .where("FILE.py:FUNCTION, or \"\" for none", given -> given.isEmpty() || isReward(given))
          .in(Scope.MACHINE);
  private static final Option<Integer> QUESTIONS =
      Option.integer(
          "evaluation.questions",
          200,
          Range.atLeast(1),
          "The most answers that a run scores. A short run with rewards lowers the default.");

  public static final Option<Integer> ANSWER_TOKENS =
      Option.integer(
          "evaluation.answer-tokens",
          0,
          Range.atLeast(0),
          "The most tokens of a scored answer; 0: twice the expected ones, at least 128, and up to"
              + " 2,048 more for reasoning.");

  public static final Keys KEYS =
      new Keys().add(EVERY, BATCHES, SAMPLE, SCORE, REWARD, QUESTIONS, ANSWER_TOKENS);

  /** Whether a score is one of ours. */
  public static boolean isBuiltIn(String score) {
    return score.matches("(?s)exact|number|json|tool-call|regex:.+");
  }

  /** Whether it names a function in a Python file. */
  public static boolean isReward(String score) {
    return !isBuiltIn(score) && score.matches("(?U).+\\.py:\\w+");
  }

  /** Whether {@link #every} differs from its default, which a fine-tune adapts to its length. */
  public boolean setsEvery() {
    return every != EVERY.defaultValue();
  }

  /** The same for {@link #batches}. */
  public boolean setsBatches() {
    return batches != BATCHES.defaultValue();
  }

  /** The same for {@link #sample}. */
  public boolean setsSample() {
    return sample != SAMPLE.defaultValue();
  }

  /** The same for {@link #questions}. */
  public boolean setsQuestions() {
    return questions != QUESTIONS.defaultValue();
  }

  public static EvaluationSection read(SectionReader v) {
    String score = v.get(SCORE);
    String reward = v.get(REWARD);
    if (!score.isEmpty() && !reward.isEmpty()) {
      throw new ConfigException(
          "evaluation.score with evaluation.reward (expected only one of the two)");
    }
    return new EvaluationSection(
        v.get(EVERY),
        v.get(BATCHES),
        v.get(SAMPLE),
        (score + reward).isEmpty() && !v.get(RewardsSection.SCORES).isEmpty()
            ? BY_REWARDS
            : score + reward,
        v.get(QUESTIONS),
        v.get(ANSWER_TOKENS));
  }
}
