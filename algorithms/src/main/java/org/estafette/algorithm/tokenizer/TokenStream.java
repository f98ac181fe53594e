package org.estafette.algorithm.tokenizer;

import java.util.Arrays;

/**
 * Decodes tokens incrementally, as a model generates them. Text is emitted once no later token can
 * change it, so the pieces add up to the text of all tokens.
 */
public final class TokenStream {
  private final Tokenizer tokenizer;

  /** Tokens already emitted, which affect the leading space of the next, then the pending ones. */
  private int[] tokens;

  private int count;

  /** Where the tokens begin that will be the next context. */
  private int known;

  /** Characters of the tokens' text that were already emitted. */
  private int emitted;

  /** The end of the text before the stream: already shown, though it may still change. */
  private String shown;

  /**
   * @param before tokens that the text continues, such as those of a prompt
   */
  public TokenStream(Tokenizer tokenizer, int... before) {
    this.tokenizer = tokenizer;
    this.tokens = Arrays.copyOf(before, before.length + 1);
    this.count = before.length;
    this.emitted = tokenizer.settled(before).length();
    this.shown = tokenizer.decode(before).substring(emitted);
  }

  /** The text that this token completes; may be empty. */
  public String next(int token) {
    if (count == tokens.length) {
      tokens = Arrays.copyOf(tokens, 2 * count);
    }
    tokens[count++] = token;
    int[] all = Arrays.copyOf(tokens, count);
    String settled = tokenizer.settled(all);
    String added = emit(settled);
    if (!added.isEmpty() && settled.equals(tokenizer.decode(all))) {
      dropContext();
    }
    return added;
  }

  /** The remaining text, such as that of an incomplete character. */
  public String end() {
    return emit(tokenizer.decode(Arrays.copyOf(tokens, count)));
  }

  private String emit(String text) {
    if (text.length() <= emitted) {
      return "";
    }
    int from = emitted;
    emitted = text.length();
    while (from < emitted && !shown.isEmpty()) {
      boolean same = text.charAt(from) == shown.charAt(0);
      from += same ? 1 : 0;
      shown = same ? shown.substring(1) : "";
    }
    return text.substring(from);
  }

  /** Keeps the time per token constant. Nothing may be pending. */
  private void dropContext() {
    int[] context = Arrays.copyOfRange(tokens, known, count);
    String text = tokenizer.decode(context);
    // Without any text before it, the next token would lose its leading space.
    if (!text.isEmpty()) {
      System.arraycopy(context, 0, tokens, 0, context.length);
      count = context.length;
      known = count;
      emitted = text.length();
    }
  }
}
