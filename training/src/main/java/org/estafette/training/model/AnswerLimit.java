package org.estafette.training.model;

import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.training.config.RunConfig;

/**
 * The most tokens of an answer that is rewarded. Each costs a pass, so the default is tight.
 *
 * @param reasoningTokens the further tokens for an answer that turns out to reason
 * @param isSufficient whether an answer that is cut off without reasoning would be wrong anyway
 * @param reason why this is the limit, as the end of a sentence
 */
public record AnswerLimit(
    IntUnaryOperator ofExpected, int reasoningTokens, boolean isSufficient, String reason) {
  /** Tokens by which the vocabulary of a reasoning model is known. */
  private static final List<String> REASONING = List.of("<think>", "[THINK]", "<|channel|>");

  /** The limit that the user has set, or else the one that suits the run's rewards. */
  public static AnswerLimit of(RunConfig config, Tokenizer tokenizer) {
    int given = config.output().evaluation().answerTokens();
    List<String> scores = config.rewards().scores();
    int reasoning = config.rewards().reasoningTokens();
    if (given > 0) {
      return new AnswerLimit(_ -> given, 0, false, "as asked");
    }
    if (REASONING.stream().anyMatch(TokenizerFolder.addedTokens(tokenizer)::containsKey)) {
      return new AnswerLimit(
          expected -> expected + 1024,
          Math.max(0, reasoning - 1024),
          false,
          "since this model may reason first");
    }
    if (Set.of("exact").containsAll(scores)) {
      // The same text can be spelled with more tokens.
      return new AnswerLimit(
          expected -> expected + Math.max(3, expected / 4),
          reasoning,
          true,
          "since a longer answer cannot match exactly");
    }
    if (Set.of("exact", "json", "tool-call").containsAll(scores)) {
      return new AnswerLimit(
          expected -> 2 * expected + 16,
          reasoning,
          false,
          "which leaves room for different formatting");
    }
    return new AnswerLimit(
        expected -> Math.clamp(2L * expected, 256, 512),
        reasoning,
        false,
        "which leaves room to reason");
  }

  /** The limit for an expected answer of so many tokens; both include the stop token. */
  public int tokens(int expected) {
    return ofExpected.applyAsInt(expected);
  }
}
