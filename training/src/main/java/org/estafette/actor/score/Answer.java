package org.estafette.actor.score;

import org.estafette.format.chat.Question;

/**
 * What a model has written for a question.
 *
 * @param expected the answer in the data, with any reasoning
 * @param text the model's, likewise
 * @param tokens of that text
 * @param ended false if it was cut off
 */
public record Answer(Question question, String expected, String text, int[] tokens, boolean ended) {
  static final String OPEN = "<think>";
  static final String CLOSE = "</think>";

  /** The expected answer without its reasoning. */
  public String expectedResult() {
    return afterReasoning(expected);
  }

  /** The model's answer without its reasoning; empty if it never got beyond that. */
  public String result() {
    boolean openedByPrompt = expected.contains(CLOSE) && !expected.contains(OPEN);
    boolean reasons = openedByPrompt || text.stripLeading().startsWith(OPEN);
    return reasons && !text.contains(CLOSE) ? "" : afterReasoning(text);
  }

  private static String afterReasoning(String whole) {
    int close = whole.lastIndexOf(CLOSE);
    return whole.substring(close < 0 ? 0 : close + CLOSE.length()).strip();
  }
}
