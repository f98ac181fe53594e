package org.estafette.format.tokenizer.jinja;

import static org.estafette.format.tokenizer.jinja.Builtin.builtin;

import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The methods of Python's strings. Positions count code points. */
final class Strings {
  /** What Python takes for white space, as a character class. */
  static final String SPACE = "[\\p{Z}\\t-\\r\\x1c-\\x1f\\x85]";

  private static final Pattern SPACES = Pattern.compile(SPACE + "+");
  private static final Pattern LINE_END =
      Pattern.compile("\\r\\n|[\\n-\\r\\x1c-\\x1e\\x85\\u2028\\u2029]");
  private static final Pattern CASED =
      Pattern.compile("[\\p{IsLowercase}\\p{IsUppercase}\\p{Lt}]+");
  private static final Pattern PERCENT = Pattern.compile("%[^a-zA-Z%]*.?");
  private static final Pattern FIELD = Pattern.compile("\\{\\{|}}|\\{([^{}]*)}|[{}]");

  /** Python has these too, so a template that asks for one must not find it undefined. */
  private static final Set<String> OTHERS =
      Set.of(
          ("casefold center encode expandtabs format_map index isalnum isascii isdecimal"
                  + " isidentifier islower isnumeric isprintable istitle isupper ljust maketrans"
                  + " rindex rjust swapcase translate zfill")
              .split(" "));

  private Strings() {}

  /** A method of a string; null if Python has none of that name. */
  static @Nullable Function method(String text, String name) {
    if (name.equals("format")) {
      return (arguments, named) -> format(text, arguments, named);
    }
    return OTHERS.contains(name)
        ? Members.unsupported(name)
        : Members.bound(name, text, method(name));
  }

  private static @Nullable Builtin<String> method(String name) {
    return switch (name) {
      case "strip", "lstrip", "rstrip" ->
          builtin(
              (s, a) ->
                  stripped(
                      s, a.optionalString("chars"), !name.equals("rstrip"), !name.equals("lstrip")),
              "chars");
      case "upper" -> builtin((s, a) -> s.toUpperCase(Locale.ROOT));
      case "lower" -> builtin((s, a) -> s.toLowerCase(Locale.ROOT));
      case "title" -> builtin((s, a) -> capitalized(s, CASED));
      case "capitalize" -> builtin((s, a) -> capitalized(s));
      case "startswith" -> builtin((s, a) -> affixes(a).anyMatch(s::startsWith), "affix");
      case "endswith" -> builtin((s, a) -> affixes(a).anyMatch(s::endsWith), "affix");
      case "removeprefix" ->
          builtin((s, a) -> s.replaceFirst("\\A" + Pattern.quote(a.string("a")), ""), "a");
      case "removesuffix" ->
          builtin((s, a) -> s.replaceFirst(Pattern.quote(a.string("a")) + "\\z", ""), "a");
      case "replace" ->
          builtin(
              (s, a) -> replaced(s, a.string("old"), a.string("new"), a.integer("count", -1)),
              "old",
              "new",
              "count");
      case "split" ->
          builtin((s, a) -> split(s, a.optionalString("sep"), limit(a)), "sep", "maxsplit");
      case "rsplit" ->
          builtin((s, a) -> splitFromEnd(s, a.optionalString("sep"), limit(a)), "sep", "maxsplit");
      case "partition", "rpartition" ->
          builtin((s, a) -> partition(s, a.string("sep"), name.equals("partition")), "sep");
      case "splitlines" -> builtin((s, a) -> lines(s));
      case "find" -> builtin((s, a) -> position(s, s.indexOf(a.string("sub"))), "sub");
      case "rfind" -> builtin((s, a) -> position(s, s.lastIndexOf(a.string("sub"))), "sub");
      case "count" -> builtin((s, a) -> split(s, a.string("sub"), -1).size() - 1L, "sub");
      case "isspace" -> builtin((s, a) -> SPACES.matcher(s).matches());
      case "isdigit" -> builtin((s, a) -> s.matches("[\\p{Nd}²³¹⁰⁴-⁹₀-₉①-⑨]+"));
      case "isalpha" -> builtin((s, a) -> s.matches("\\p{L}+"));
      case "join" ->
          builtin(
              (s, a) ->
                  Values.elements(a.get("iterable")).stream()
                      .map(Values::string)
                      .collect(Collectors.joining(s)),
              "iterable");
      default -> null;
    };
  }

  static boolean isSpace(int c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0x85;
  }

  /**
   * @param characters those to remove from the ends; null for white space
   */
  static String stripped(String text, @Nullable String characters, boolean left, boolean right) {
    IntPredicate strips = characters == null ? Strings::isSpace : c -> characters.indexOf(c) >= 0;
    int from = 0;
    int to = text.length();
    while (left && from < to && strips.test(text.codePointAt(from))) {
      from = text.offsetByCodePoints(from, 1);
    }
    while (right && to > from && strips.test(text.codePointBefore(to))) {
      to = text.offsetByCodePoints(to, -1);
    }
    return text.substring(from, to);
  }

  static String capitalized(String text) {
    return text.isEmpty()
        ? text
        : Character.toString(Character.toTitleCase(text.codePointAt(0)))
            + text.substring(text.offsetByCodePoints(0, 1)).toLowerCase(Locale.ROOT);
  }

  static String capitalized(String text, Pattern words) {
    return words.matcher(text).replaceAll(m -> Matcher.quoteReplacement(capitalized(m.group())));
  }

  /**
   * @param count how many to replace; negative for all
   */
  static String replaced(String text, String old, String with, long count) {
    if (old.isEmpty()) {
      throw Values.unsupported("replace with an empty string to find");
    }
    return String.join(with, split(text, old, count < 0 ? -1 : (int) count + 1));
  }

  static List<String> lines(String text) {
    List<String> lines = List.of(LINE_END.split(text, -1));
    return lines.getLast().isEmpty() ? lines.subList(0, lines.size() - 1) : lines;
  }

  /** An indentation that is given as a string, or as a number of spaces. */
  static String margin(@Nullable Object width) {
    return Values.text(width instanceof String ? width : Arithmetic.multiply(" ", width));
  }

  /** {@code format % values}. */
  static String percent(String format, List<?> values) {
    Iterator<?> rest = values.iterator();
    String text =
        PERCENT
            .matcher(format)
            .replaceAll(m ->
                Matcher.quoteReplacement(
                    switch (m.group()) {
                      case "%%" -> "%";
                      case "%s" -> Values.text(next(rest, format));
                      case "%r" -> PythonText.of(next(rest, format));
                      case "%d" -> Long.toString(Values.integer(next(rest, format)));
                      default -> throw Values.unsupported("the format " + m.group());
                    }));
    if (rest.hasNext()) {
      throw Values.typeError("a format for " + values.size() + " values", format);
    }
    return text;
  }

  private static String format(
      String format, List<@Nullable Object> arguments, Map<String, @Nullable Object> named) {
    Iterator<?> rest = arguments.iterator();
    return FIELD
        .matcher(format)
        .replaceAll(m -> {
          String name = m.group(1);
          Object value;
          if (name == null && m.group().length() == 2) {
            value = m.group().substring(1);
          } else if ("".equals(name)) {
            value = next(rest, format);
          } else if (name != null
              && name.matches("\\d")
              && Integer.parseInt(name) < arguments.size()) {
            value = arguments.get(Integer.parseInt(name));
          } else if (name != null && named.containsKey(name)) {
            value = named.get(name);
          } else {
            throw Values.unsupported("the format " + m.group());
          }
          return Matcher.quoteReplacement(Values.text(value));
        });
  }

  private static @Nullable Object next(Iterator<?> values, String format) {
    if (!values.hasNext()) {
      throw Values.typeError("a value for each field of the format", format);
    }
    return values.next();
  }

  private static Stream<String> affixes(Arguments arguments) {
    return arguments.get("affix") instanceof Tuple several
        ? several.stream().map(Values::string)
        : Stream.of(arguments.string("affix"));
  }

  private static long position(String text, int index) {
    return index < 0 ? -1 : text.codePointCount(0, index);
  }

  /** The most parts, as {@link Pattern#split} takes it. */
  private static int limit(Arguments arguments) {
    long splits = arguments.integer("maxsplit", -1);
    return splits < 0 || splits >= Integer.MAX_VALUE ? -1 : (int) splits + 1;
  }

  private static List<String> split(String text, @Nullable String separator, int limit) {
    if (separator == null) {
      List<String> words = List.of(SPACES.split(stripped(text, null, true, false), limit));
      return words.getLast().isEmpty() ? words.subList(0, words.size() - 1) : words;
    }
    if (separator.isEmpty()) {
      throw Values.typeError("a separator that is not empty", "''");
    }
    return List.of(text.split(Pattern.quote(separator), limit));
  }

  private static List<String> splitFromEnd(String text, @Nullable String separator, int limit) {
    return split(reversed(text), separator == null ? null : reversed(separator), limit)
        .reversed()
        .stream()
        .map(Strings::reversed)
        .toList();
  }

  private static Tuple partition(String text, String separator, boolean first) {
    List<String> parts = first ? split(text, separator, 2) : splitFromEnd(text, separator, 2);
    return new Tuple(
        parts.size() == 2
            ? List.of(parts.get(0), separator, parts.get(1))
            : first ? List.of(text, "", "") : List.of("", "", text));
  }

  static String reversed(String text) {
    return new StringBuilder(text).reverse().toString();
  }
}
