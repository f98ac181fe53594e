package org.estafette.algorithm.tokenizer;

import java.util.Arrays;

/**
 * Decodes tokens incrementally, as a model generates them. A character that spans several tokens is
 * emitted with the last of them.
 */
public final class TokenStream {
  /** Preceding tokens that can affect how a token is decoded, such as its leading space. */
  private static final int CONTEXT = 8;

  private static final char UNFINISHED = '\uFFFD';

  private final Tokenizer tokenizer;

  /** Tokens already emitted, kept as context, followed by the pending ones. */
  private int[] tokens;

  private int count;
  private int known;

  /** Characters of the tokens' text that were already emitted. */
  private int emitted;

  /**
   * @param before tokens that the text continues, such as those of a prompt
   */
  public TokenStream(Tokenizer tokenizer, int... before) {
    this.tokenizer = tokenizer;
    int from = Math.max(0, before.length - CONTEXT);
    this.tokens = Arrays.copyOfRange(before, from, from + 2 * CONTEXT);
    this.count = before.length - from;
    this.known = count;
    this.emitted = text().length();
  }

  /** The text that this token completes; may be empty. */
  public String next(int token) {
    if (count == tokens.length) {
      tokens = Arrays.copyOf(tokens, 2 * count);
    }
    tokens[count++] = token;
    String text = text();
    int complete = text.length();
    while (complete > 0 && text.charAt(complete - 1) == UNFINISHED) {
      complete--;
    }
    if (complete <= emitted) {
      return "";
    }
    String added = text.substring(emitted, complete);
    emitted = complete;
    if (complete == text.length()) {
      System.arraycopy(tokens, known, tokens, 0, count - known);
      count -= known;
      known = count;
      emitted = text().length();
    }
    return added;
  }

  /** The remaining text, if the last tokens end within a character. */
  public String end() {
    String text = text();
    String rest = text.substring(Math.min(emitted, text.length()));
    emitted = text.length();
    return rest;
  }

  private String text() {
    return tokenizer.decode(Arrays.copyOf(tokens, count));
  }
}
