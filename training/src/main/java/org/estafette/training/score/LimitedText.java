package org.estafette.training.score;

import java.util.function.Function;

/**
 * A text that stops a regular expression which reads it too often. Unlike a clock, that repeats.
 */
final class LimitedText implements CharSequence {
  private static final int MOST_READS = 200_000_000;

  private final String text;
  private int reads;

  private LimitedText(String text) {
    this.text = text;
  }

  /** Throws a {@link JudgeFailure} if the search backtracks too much. */
  static <T> T search(String text, Function<CharSequence, T> search) {
    LimitedText limited = new LimitedText(text);
    try {
      return search.apply(limited);
    } catch (StackOverflowError e) {
      throw limited.failure();
    }
  }

  private JudgeFailure failure() {
    return new JudgeFailure(
        JudgeFailure.Remedy.EACH_ALONE,
        "backtracks too much in an answer of "
            + text.length()
            + " characters (expected a pattern without nested repetitions)");
  }

  @Override
  public char charAt(int index) {
    if (++reads > MOST_READS) {
      throw failure();
    }
    return text.charAt(index);
  }

  @Override
  public int length() {
    return text.length();
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return text.substring(start, end);
  }

  @Override
  public String toString() {
    return text;
  }
}
