package org.estafette.format.data.token;

import java.util.function.LongToIntFunction;
import java.util.stream.LongStream;
import org.estafette.algorithm.tokenizer.Tokenizer;

/** Recognises padding among tokens that have no mask. */
final class Padding {
  /** A run of this many equal tokens may be padding. */
  static final int LENGTH = 8;

  private Padding() {}

  /**
   * Whether the tokens from that place on are padding. Text repeats spaces and dashes too, so only
   * token 0 and special tokens count.
   */
  static boolean beginsAt(long from, LongToIntFunction tokens, Tokenizer tokenizer) {
    int token = tokens.applyAsInt(from);
    return LongStream.range(from, from + LENGTH).allMatch(at -> tokens.applyAsInt(at) == token)
        && (token == 0 || isSpecial(token, tokenizer));
  }

  private static boolean isSpecial(int token, Tokenizer tokenizer) {
    return token > 0
        && token < tokenizer.vocabulary()
        && tokenizer.decode(token).matches("|<.+>|\\[.+]");
  }
}
