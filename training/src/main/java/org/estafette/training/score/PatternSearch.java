package org.estafette.training.score;

import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An answer is right if a pattern is found in it.
 *
 * <p>A pattern fails for an answer once backtracking has read 200 million characters.
 *
 * <p>In an answer that was cut off, only a pattern that has no group or begins with {@code ^}
 * counts, and only if no further text could undo its match.
 */
record PatternSearch(Pattern pattern) implements Judge.Check {
  @Override
  public boolean isRight(Answer answer) {
    return isFound(answer, _ -> true);
  }

  /**
   * A match that relies on the end of the text, or on what does not follow, might have been lost.
   */
  @Override
  public boolean staysRight(Answer answer) {
    boolean excludes = pattern.pattern().contains("(?!") || pattern.pattern().contains("\\z");
    return isFound(answer, match -> !match.requireEnd() && !(excludes && match.hitEnd()));
  }

  private boolean isFound(Answer answer, Predicate<Matcher> counts) {
    return !answer.written().reasoningOpen()
        && LimitedText.search(
            answer.written().result(),
            text -> {
              Matcher match = pattern.matcher(text);
              return match.find() && counts.test(match);
            });
  }

  @Override
  public boolean needsExpected() {
    return false;
  }
}
