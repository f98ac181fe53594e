package org.estafette.training.model;

import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.training.config.RunConfig;

/** The most tokens of an answer that is rewarded. Each costs a pass, so the default is tight. */
public final class AnswerLimit {
  /** Tokens by which the vocabulary of a reasoning model is known. */
  private static final List<String> REASONING = List.of("<think>", "[THINK]", "<|channel|>");

  private final IntUnaryOperator tokens;
  private final int reasoningTokens;
  private final boolean sufficient;
  private final String reason;

  private AnswerLimit(
      IntUnaryOperator tokens, int reasoningTokens, boolean sufficient, String reason) {
    this.reasoningTokens = reasoningTokens;
    this.tokens = tokens;
    this.sufficient = sufficient;
    this.reason = reason;
  }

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
    return tokens.applyAsInt(expected);
  }

  /** The further tokens for an answer that turns out to reason. */
  public int reasoningTokens() {
    return reasoningTokens;
  }

  /** Whether an answer that is cut off without any reasoning would have been wrong anyway. */
  public boolean isSufficient() {
    return sufficient;
  }

  /** Why this is the limit, as the end of a sentence. */
  public String reason() {
    return reason;
  }
}
