package org.estafette.format.answer;

import java.util.List;

/**
 * What a model has written, taken apart. Only {@code messages} has special tokens.
 *
 * @param reasoning empty if there is none
 * @param reasoningOpen whether the answer ends within its reasoning
 * @param result all but the reasoning, with tool calls as the model has spelled them
 * @param whole all of the answer, with any reasoning before {@code </think>}
 * @param content what a reward function gets: reasoning is part of it only if the model itself has
 *     closed it with {@code </think>}, since functions for such models look for that tag
 * @param messages the result with its markup, from which a {@link CallFormat} reads the calls
 */
public record ParsedAnswer(
    String reasoning,
    boolean reasoningOpen,
    String result,
    String whole,
    String content,
    List<String> messages) {
  static final String OPEN = "<think>";
  static final String CLOSE = "</think>";

  /** The result, or the reasoning if the model has not got beyond that. */
  public String shown() {
    return reasoningOpen && result.isEmpty() ? OPEN + reasoning : result;
  }
}
