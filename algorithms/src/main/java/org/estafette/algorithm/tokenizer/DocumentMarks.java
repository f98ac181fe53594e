package org.estafette.algorithm.tokenizer;

import java.util.Arrays;

/**
 * Puts a tokenizer's BOS and EOS tokens around a document, unless its text already spells them, as
 * text that was written with a chat template does. Immutable.
 */
public final class DocumentMarks {
  private final Tokenizer tokenizer;
  private final int[] beginning;

  /** −1 if there is none. */
  private final int end;

  public DocumentMarks(Tokenizer tokenizer) {
    this.tokenizer = tokenizer;
    this.beginning = tokenizer.beginning();
    this.end = tokenizer.end().orElse(-1);
  }

  /** The tokens, with BOS before them unless it is there already, after white space at most. */
  public int[] begun(int[] tokens) {
    if (beginning.length == 0) {
      return tokens;
    }
    int at = 0;
    while (at < tokens.length && isBlank(tokens[at])) {
      at++;
    }
    int to = Math.min(tokens.length, at + beginning.length);
    if (Arrays.equals(tokens, at, to, beginning, 0, beginning.length)) {
      return tokens;
    }
    int[] all = Arrays.copyOf(beginning, beginning.length + tokens.length);
    System.arraycopy(tokens, 0, all, beginning.length, tokens.length);
    return all;
  }

  /** The tokens, with EOS after them unless it is there already, before white space at most. */
  public int[] ended(int[] tokens) {
    int at = tokens.length - 1;
    while (at >= 0 && isBlank(tokens[at])) {
      at--;
    }
    if (end < 0 || (at >= 0 && tokens[at] == end)) {
      return tokens;
    }
    int[] all = Arrays.copyOf(tokens, tokens.length + 1);
    all[tokens.length] = end;
    return all;
  }

  public boolean isMark(int token) {
    return token == end || (beginning.length > 0 && token == beginning[0]);
  }

  private boolean isBlank(int token) {
    // Twice, because a tokenizer may drop the first space, and a special token has no text at all.
    String text = tokenizer.decode(token, token);
    return !text.isEmpty() && text.isBlank();
  }
}
