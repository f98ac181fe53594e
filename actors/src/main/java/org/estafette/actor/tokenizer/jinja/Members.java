package org.estafette.actor.tokenizer.jinja;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Attributes, elements and methods of values, as in Python. */
final class Members {
  private Members() {}

  /** {@code value.name}: a method, or else an entry. */
  static @Nullable Object attribute(@Nullable Object value, String name) {
    Function method =
        switch (value) {
          case String s -> method(s, name);
          case Map<?, ?> m when !m.containsKey(name) -> method(m, name);
          case null, default -> null;
        };
    return method != null ? method : item(value, name);
  }

  /** {@code value[key]}; {@link Undefined} if there is none. */
  static @Nullable Object item(@Nullable Object value, @Nullable Object key) {
    if (value instanceof Map<?, ?> map && map.containsKey(key)) {
      return map.get(key);
    }
    if (key instanceof Long index && (value instanceof List<?> || value instanceof String)) {
      List<@Nullable Object> all = Values.elements(value);
      long position = index < 0 ? all.size() + index : index;
      return position >= 0 && position < all.size()
          ? all.get((int) position)
          : new Undefined("element " + index);
    }
    if (value instanceof Undefined u) {
      throw new IllegalArgumentException(
          u.name() + " is undefined (the template asks for its " + Values.text(key) + ")");
    }
    return new Undefined(Values.text(key));
  }

  /** {@code value[from:to:step]}. */
  static Object slice(@Nullable Object value, List<@Nullable Object> bounds) {
    List<@Nullable Object> all = Values.elements(value);
    Object given = bounds.size() > 2 ? bounds.get(2) : null;
    int step = given == null ? 1 : (int) Values.integer(given);
    if (step == 0) {
      throw Values.typeError("a slice step other than 0", given);
    }
    int size = all.size();
    int from = bound(bounds.get(0), size, step > 0 ? 0 : size - 1, step);
    int to = bound(bounds.get(1), size, step > 0 ? size : -1, step);
    List<@Nullable Object> slice = new ArrayList<>();
    for (int i = from; step > 0 ? i < to : i > to; i += step) {
      slice.add(all.get(i));
    }
    return value instanceof String
        ? String.join("", slice.stream().map(Values::text).toList())
        : slice;
  }

  private static int bound(@Nullable Object given, int size, int otherwise, int step) {
    if (given == null) {
      return otherwise;
    }
    long at = Values.integer(given);
    return (int) Math.clamp(at < 0 ? at + size : at, step > 0 ? 0 : -1, step > 0 ? size : size - 1);
  }

  private static @Nullable Function method(String text, String name) {
    return switch (name) {
      case "strip" -> (a, n) -> stripped(text, a, true, true);
      case "lstrip" -> (a, n) -> stripped(text, a, true, false);
      case "rstrip" -> (a, n) -> stripped(text, a, false, true);
      case "upper" -> (a, n) -> text.toUpperCase(Locale.ROOT);
      case "lower" -> (a, n) -> text.toLowerCase(Locale.ROOT);
      case "title" -> (a, n) -> Filters.title(text);
      case "capitalize" -> (a, n) -> Filters.capitalized(text);
      case "startswith" -> (a, n) -> affixes(a).stream().anyMatch(text::startsWith);
      case "endswith" -> (a, n) -> affixes(a).stream().anyMatch(text::endsWith);
      case "replace" -> (a, n) -> text.replace(Values.text(a.get(0)), Values.text(a.get(1)));
      case "split" -> (a, n) -> split(text, a);
      case "splitlines" -> (a, n) -> text.lines().toList();
      case "find" -> (a, n) -> (long) text.indexOf(Values.text(a.getFirst()));
      case "count" -> (a, n) -> (long) text.split(quoted(a.getFirst()), -1).length - 1;
      case "join" -> (a, n) -> Filters.joined(a.getFirst(), text);
      default -> null;
    };
  }

  private static @Nullable Function method(Map<?, ?> map, String name) {
    return switch (name) {
      case "items" -> (a, n) -> pairs(map);
      case "keys" -> (a, n) -> new ArrayList<>(map.keySet());
      case "values" -> (a, n) -> new ArrayList<>(map.values());
      case "get" ->
          (a, n) ->
              map.containsKey(a.getFirst())
                  ? map.get(a.getFirst())
                  : a.size() > 1 ? a.get(1) : null;
      default -> null;
    };
  }

  static List<Object> pairs(Map<?, ?> map) {
    List<Object> pairs = new ArrayList<>();
    map.forEach((key, value) -> pairs.add(Arrays.asList(key, value)));
    return pairs;
  }

  private static List<String> affixes(List<@Nullable Object> arguments) {
    return arguments.getFirst() instanceof List<?> several
        ? several.stream().map(Values::text).toList()
        : List.of(Values.text(arguments.getFirst()));
  }

  /** Strips whitespace, or the given characters, from the ends. */
  static String stripped(
      String text, List<@Nullable Object> arguments, boolean left, boolean right) {
    String characters = arguments.isEmpty() ? "" : Values.text(arguments.getFirst());
    int from = 0;
    int to = text.length();
    while (left && from < to && strips(characters, text.charAt(from))) {
      from++;
    }
    while (right && to > from && strips(characters, text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean strips(String characters, char c) {
    return characters.isEmpty()
        ? Character.isWhitespace(c) || Character.isSpaceChar(c)
        : characters.indexOf(c) >= 0;
  }

  private static List<String> split(String text, List<@Nullable Object> arguments) {
    if (arguments.isEmpty()) {
      String all = text.strip();
      return all.isEmpty() ? Collections.emptyList() : List.of(all.split("\\s+"));
    }
    int limit = arguments.size() > 1 ? (int) Values.integer(arguments.get(1)) + 1 : -1;
    return List.of(text.split(quoted(arguments.getFirst()), limit));
  }

  private static String quoted(@Nullable Object text) {
    return Pattern.quote(Values.text(text));
  }
}
