package org.estafette.actor.tokenizer.jinja;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Jinja's filters: {@code value | name}. */
final class Filters {
  private Filters() {}

  static @Nullable Object apply(
      String name,
      @Nullable Object value,
      List<@Nullable Object> arguments,
      Map<String, @Nullable Object> named) {
    return switch (name) {
      case "trim" -> Members.stripped(Values.text(value), arguments, true, true);
      case "length", "count" -> (long) Values.elements(value).size();
      case "upper" -> Values.text(value).toUpperCase(Locale.ROOT);
      case "lower" -> Values.text(value).toLowerCase(Locale.ROOT);
      case "title" -> title(Values.text(value));
      case "capitalize" -> capitalized(Values.text(value));
      case "string", "safe" -> Values.text(value);
      case "int" ->
          value instanceof String s ? Long.parseLong(s.strip()) : (long) Values.number(value);
      case "float" ->
          value instanceof String s ? Double.parseDouble(s.strip()) : Values.number(value);
      case "abs" ->
          value instanceof Long n ? (Object) Math.abs(n) : (Object) Math.abs(Values.number(value));
      case "list" -> Values.elements(value);
      case "first" -> Members.item(Values.elements(value), 0L);
      case "last" -> Members.item(Values.elements(value), -1L);
      case "reverse" -> reversed(value);
      case "unique" -> new ArrayList<>(new LinkedHashSet<>(Values.elements(value)));
      case "sort" -> sorted(Values.elements(value));
      case "items" -> Members.pairs((Map<?, ?>) checked(value));
      case "dictsort" -> sorted(Members.pairs((Map<?, ?>) checked(value)));
      case "join" -> joined(value, arguments.isEmpty() ? "" : Values.text(arguments.getFirst()));
      case "replace" ->
          Values.text(value).replace(Values.text(arguments.get(0)), Values.text(arguments.get(1)));
      case "indent" -> indented(Values.text(value), arguments, named);
      case "tojson" -> {
        Object indent = arguments.isEmpty() ? named.get("indent") : arguments.getFirst();
        yield JsonText.of(value, indent == null ? -1 : (int) Values.integer(indent));
      }
      case "default", "d" -> {
        boolean empty = arguments.size() > 1 && Values.isTrue(arguments.get(1));
        boolean missing = value instanceof Undefined || (empty && !Values.isTrue(value));
        yield missing ? (arguments.isEmpty() ? "" : arguments.getFirst()) : value;
      }
      case "map" -> mapped(value, arguments, named);
      case "select" -> selected(value, tested(arguments, 0));
      case "reject" -> selected(value, tested(arguments, 0).negate());
      case "selectattr" -> selected(value, attributeTest(arguments));
      case "rejectattr" -> selected(value, attributeTest(arguments).negate());
      default -> throw new IllegalArgumentException("the template has an unknown filter: " + name);
    };
  }

  static String title(String text) {
    return Pattern.compile("\\p{L}+").matcher(text).replaceAll(word -> capitalized(word.group()));
  }

  static String capitalized(String text) {
    return text.isEmpty()
        ? text
        : text.substring(0, 1).toUpperCase(Locale.ROOT)
            + text.substring(1).toLowerCase(Locale.ROOT);
  }

  static String joined(@Nullable Object list, String separator) {
    return Values.elements(list).stream().map(Values::text).collect(Collectors.joining(separator));
  }

  private static Object checked(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return map;
    }
    throw Values.typeError("a map", value);
  }

  private static Object reversed(@Nullable Object value) {
    List<@Nullable Object> all = Values.elements(value);
    Collections.reverse(all);
    return value instanceof String ? joined(all, "") : all;
  }

  private static List<?> sorted(List<?> values) {
    List<Object> all = new ArrayList<>(values);
    all.sort((a, b) ->
        a instanceof Number && b instanceof Number
            ? Double.compare(Values.number(a), Values.number(b))
            : Comparator.<String>naturalOrder().compare(Values.text(a), Values.text(b)));
    return all;
  }

  private static String indented(
      String text, List<@Nullable Object> arguments, Map<String, @Nullable Object> named) {
    Object width = arguments.isEmpty() ? named.getOrDefault("width", 4L) : arguments.getFirst();
    String margin = " ".repeat((int) Values.integer(width));
    boolean first = arguments.size() > 1 ? Values.isTrue(arguments.get(1)) : false;
    String rest = text.replaceAll("\n(?=[^\n])", "\n" + margin);
    return first || Values.isTrue(named.get("first")) ? margin + rest : rest;
  }

  private static List<@Nullable Object> mapped(
      @Nullable Object value,
      List<@Nullable Object> arguments,
      Map<String, @Nullable Object> named) {
    List<@Nullable Object> all = Values.elements(value);
    String attribute = named.containsKey("attribute") ? Values.text(named.get("attribute")) : "";
    all.replaceAll(element ->
        attribute.isEmpty()
            ? apply(
                Values.text(arguments.getFirst()),
                element,
                arguments.subList(1, arguments.size()),
                named)
            : Members.item(element, attribute));
    return all;
  }

  private static List<@Nullable Object> selected(
      @Nullable Object value, Predicate<@Nullable Object> wanted) {
    List<@Nullable Object> all = Values.elements(value);
    all.removeIf(wanted.negate());
    return all;
  }

  private static Predicate<@Nullable Object> tested(List<@Nullable Object> arguments, int from) {
    return arguments.size() <= from
        ? Values::isTrue
        : value ->
            Tests.holds(
                Values.text(arguments.get(from)),
                value,
                arguments.subList(from + 1, arguments.size()));
  }

  private static Predicate<@Nullable Object> attributeTest(List<@Nullable Object> arguments) {
    Predicate<@Nullable Object> test = tested(arguments, 1);
    return element -> test.test(Members.item(element, arguments.getFirst()));
  }
}
