package org.estafette.format.answer;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Fixed text that a template writes around the parts of an answer. White space does not count in
 * it, because models vary it, and some tokenizers add a space after each special token.
 */
final class Markup {
  private static final Pattern SPACE = Pattern.compile("\\s+");

  /** A tag such as {@code <|end|>}, {@code </think>} or {@code [ARGS]}. */
  static final Pattern TAG = Pattern.compile("<[^<>=\\s]{1,64}>|\\[/?[A-Z_]{2,64}]");

  /** A tag, a word or a sign. */
  static final Pattern PIECE = Pattern.compile(TAG + "|[A-Za-z0-9]+|\\S");

  static final Markup NONE = new Markup("");

  private final String squeezed;
  private final Pattern pattern;

  Markup(String text) {
    this.squeezed = squeezed(text);
    this.pattern =
        Pattern.compile(
            text.isBlank()
                ? "(?!)"
                : pieces(text).stream().map(Pattern::quote).collect(Collectors.joining("\\s*+")));
  }

  static List<String> pieces(String text) {
    return PIECE.matcher(text).results().map(MatchResult::group).toList();
  }

  static List<String> tags(String text) {
    return TAG.matcher(text).results().map(MatchResult::group).toList();
  }

  private static String squeezed(String text) {
    return SPACE.matcher(text).replaceAll("");
  }

  /** Empty markup is found nowhere. */
  boolean isEmpty() {
    return squeezed.isEmpty();
  }

  String regex() {
    return pattern.pattern();
  }

  Matcher in(String text) {
    return pattern.matcher(text);
  }

  boolean begins(String text) {
    return in(text.stripLeading()).lookingAt();
  }

  boolean startsWith(String text) {
    return !text.isBlank() && squeezed.startsWith(squeezed(text));
  }

  boolean ends(String text) {
    return !isEmpty() && squeezed(text).endsWith(squeezed);
  }

  /** Whether a text stops in the middle of this markup. */
  boolean isCutOffIn(String text) {
    String written = squeezed(text);
    for (int length = 1; length < squeezed.length(); length++) {
      if (written.endsWith(squeezed.substring(0, length))) {
        return true;
      }
    }
    return false;
  }

  String removedFromStart(String text) {
    return begins(text) ? in(text.stripLeading()).replaceFirst("") : text;
  }

  String removedFromEnd(String text) {
    int end = text.stripTrailing().length();
    return in(text)
        .results()
        .filter(found -> found.end() == end)
        .map(found -> text.substring(0, found.start()))
        .findFirst()
        .orElse(text);
  }

  List<String> split(String text) {
    return List.of(pattern.split(text, -1));
  }

  @Override
  public String toString() {
    return squeezed;
  }
}
