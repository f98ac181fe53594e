package org.estafette.training.score;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import org.estafette.format.answer.JsonText;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * An answer is right if it has the same value as the expected one.
 *
 * @param value of a text; null if it has none
 * @param ofExpected the same for the expected answer
 * @param lack says in words that there is none
 * @param settled whether a text that was cut off would keep its value however it went on
 */
record Comparison(
    Function<String, @Nullable Object> value,
    Function<String, @Nullable Object> ofExpected,
    String lack,
    Predicate<String> settled)
    implements Judge.Check {

  static Comparison exact() {
    return new Comparison(text -> text, text -> text, "", _ -> false);
  }

  static Comparison json() {
    return new Comparison(JsonText::whole, JsonText::whole, "no JSON", _ -> false);
  }

  /**
   * Without a group, the pattern must be found in the answer. With one, that must capture the same
   * in both answers, or all of an expected answer in which the pattern is not found.
   */
  static Judge.Check regex(String expression) {
    Pattern pattern;
    try {
      pattern = Pattern.compile(expression);
    } catch (PatternSyntaxException e) {
      throw new ConfigException(
          "regex:" + expression + ": " + e.getDescription() + " (expected a regular expression)",
          e);
    }
    if (pattern.matcher("").groupCount() == 0) {
      return new PatternSearch(pattern);
    }
    return new Comparison(
        text -> captured(pattern, text),
        text -> Objects.requireNonNullElse(captured(pattern, text), text),
        "",
        text -> isSettled(pattern, text));
  }

  /**
   * The last match counts, so only a pattern that is tied to the beginning is safe from more text.
   */
  private static boolean isSettled(Pattern pattern, String text) {
    String outside = pattern.pattern().replaceAll("\\([^()]*\\)", "");
    return outside.startsWith("^")
        && !outside.contains("|")
        && LimitedText.search(
            text,
            all -> {
              Matcher match = pattern.matcher(all);
              return match.find() && !match.hitEnd();
            });
  }

  @Override
  public boolean staysRight(Answer answer) {
    return isRight(answer) && settled.test(answer.written().result());
  }

  @Override
  public boolean isRight(Answer answer) {
    Object given = value.apply(answer.written().result());
    return given != null
        && !answer.written().reasoningOpen()
        && answer.accepted().stream().map(ofExpected).anyMatch(given::equals);
  }

  @Override
  public String lack(Answer expected) {
    return lack.isEmpty() || expected.accepted().stream().map(ofExpected).allMatch(Objects::isNull)
        ? lack
        : "";
  }

  private static @Nullable Object captured(Pattern pattern, String text) {
    MatchResult last =
        LimitedText.search(text, all -> pattern.matcher(all).results().reduce((_, next) -> next))
            .orElse(null);
    if (last == null) {
      return null;
    }
    List<String> groups =
        IntStream.rangeClosed(1, last.groupCount())
            .mapToObj(group -> Objects.toString(last.group(group), "").strip())
            .toList();
    return groups.size() == 1 ? groups.getFirst() : groups;
  }
}
