package org.estafette.format.tokenizer.jinja;

import static org.estafette.format.tokenizer.jinja.Builtin.builtin;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Jinja's filters: {@code value | name}. */
final class Filters {
  /** For the filter {@code title}, unlike the method, "it's" is one word. */
  private static final Pattern WORD = Pattern.compile("[^-({\\[<" + Strings.SPACE + "]+");

  private static final Pattern INTEGER = Pattern.compile("[-+]?\\d+(_\\d+)*");
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

  private Filters() {}

  static @Nullable Object apply(
      String name,
      @Nullable Object value,
      List<@Nullable Object> arguments,
      Map<String, @Nullable Object> named) {
    return switch (name) {
      case "map" -> new LazyItems(mapped(value, arguments, named));
      case "select", "reject", "selectattr", "rejectattr" ->
          new LazyItems(selected(name, value, arguments, named));
      case "format" -> {
        if (!named.isEmpty()) {
          throw Values.unsupported("format with named arguments");
        }
        yield Strings.percent(Values.text(value), arguments);
      }
      default -> filter(name).call(name, value, arguments, named);
    };
  }

  private static Builtin<@Nullable Object> filter(String name) {
    return switch (name) {
      case "string" -> ofText((s, a) -> s);
      case "trim" ->
          ofText((s, a) -> Strings.stripped(s, a.optionalString("chars"), true, true), "chars");
      case "upper" -> ofText((s, a) -> s.toUpperCase(Locale.ROOT));
      case "lower" -> ofText((s, a) -> s.toLowerCase(Locale.ROOT));
      case "capitalize" -> ofText((s, a) -> Strings.capitalized(s));
      case "indent" -> ofText(Filters::indented, "width", "first", "blank");
      case "title" -> builtin((v, a) -> Strings.capitalized(Values.text(v), WORD));
      case "safe" -> builtin((v, a) -> new Markup(Values.text(v)));
      case "escape", "e" -> builtin((v, a) -> new Markup(Markup.escaped(v)));
      case "replace" ->
          builtin(
              (v, a) ->
                  Strings.replaced(
                      Values.text(v),
                      Values.text(a.get("old")),
                      Values.text(a.get("new")),
                      a.integer("count", -1)),
              "old",
              "new",
              "count");
      case "tojson" ->
          builtin(
              (v, a) -> new JsonText(a).write(v),
              "ensure_ascii",
              "indent",
              "separators",
              "sort_keys");
      case "default", "d" ->
          builtin(
              (v, a) ->
                  v instanceof Undefined || (a.flag("boolean") && !Values.isTrue(v))
                      ? a.get("default_value", "")
                      : v,
              "default_value",
              "boolean");
      case "int" ->
          builtin(
              (v, a) ->
                  switch (parsed(v)) {
                    case null -> a.get("default", 0L);
                    case Double d -> new BigDecimal(d).toBigInteger().longValueExact();
                    case Object n -> Values.integer(n);
                  },
              "default");
      case "float" ->
          builtin(
              (v, a) -> parsed(v) == null ? a.get("default", 0.0) : Values.number(parsed(v)),
              "default");
      case "abs" -> builtin((v, a) -> Arithmetic.multiply(v, Values.number(v) < 0 ? -1L : 1L));
      case "round" -> builtin(Filters::rounded, "precision");
      case "length", "count" -> builtin((v, a) -> Values.length(v));
      case "list" -> builtin((v, a) -> Values.elements(v));
      case "first" -> builtin((v, a) -> first(v));
      case "last" -> builtin((v, a) -> Members.item(Values.elements(v), -1L));
      case "reverse" ->
          builtin((v, a) ->
              v instanceof String s
                  ? Strings.reversed(s)
                  : v instanceof LazyItems
                      ? Values.elements(v).reversed()
                      : new LazyItems(Values.elements(v).reversed()));
      case "items" ->
          builtin((v, a) ->
              new LazyItems(Members.pairs(v instanceof Undefined ? Map.of() : Values.map(v))));
      case "join" ->
          builtin(
              (v, a) -> joined(attributes(v, a), Values.text(a.get("d", ""))), "d", "attribute");
      case "sum" -> builtin(Filters::sum, "attribute", "start");
      case "unique" -> builtin(Filters::unique, "case_sensitive", "attribute");
      case "min", "max" ->
          builtin(
              (v, a) -> first(sorted(v, a.get("attribute", null), a, name.equals("max"))),
              "case_sensitive",
              "attribute");
      case "sort" ->
          builtin(
              (v, a) -> sorted(v, a.get("attribute", null), a, a.flag("reverse")),
              "reverse",
              "case_sensitive",
              "attribute");
      case "dictsort" ->
          builtin(
              (v, a) ->
                  sorted(
                      Members.pairs(Values.map(v)),
                      "value".equals(a.get("by", "key")) ? 1L : 0L,
                      a,
                      a.flag("reverse")),
              "case_sensitive",
              "by",
              "reverse");
      default -> throw new IllegalArgumentException("the template has an unknown filter: " + name);
    };
  }

  /** A filter from text to text, which leaves markup markup. */
  private static Builtin<@Nullable Object> ofText(
      BiFunction<String, Arguments, String> filter, String... parameters) {
    return builtin(
        (value, arguments) -> {
          String text = filter.apply(Values.text(value), arguments);
          return value instanceof Markup ? new Markup(text) : text;
        },
        parameters);
  }

  static String joined(List<@Nullable Object> list, String separator) {
    return list.stream().map(Values::text).collect(Collectors.joining(separator));
  }

  private static String indented(String text, Arguments arguments) {
    String margin = Strings.margin(arguments.get("width", 4L));
    List<String> lines = Strings.lines(text + "\n");
    StringBuilder out = new StringBuilder(arguments.flag("first") ? margin : "");
    out.append(lines.getFirst());
    for (String line : lines.subList(1, lines.size())) {
      out.append('\n')
          .append(line.isEmpty() && !arguments.flag("blank") ? "" : margin)
          .append(line);
    }
    return out.toString();
  }

  /** The number that a value is or spells; null if there is none. */
  private static @Nullable Object parsed(@Nullable Object value) {
    if (value instanceof Undefined) {
      throw Values.typeError("a number", value);
    }
    if (!(Values.plain(value) instanceof String given)) {
      return Values.isNumber(value) ? value : null;
    }
    String text = Strings.stripped(given, null, true, true);
    if (INTEGER.matcher(text).matches()) {
      return Template.value(new BigInteger(text.replace("_", "")));
    }
    return DECIMAL.matcher(text).matches() ? Double.valueOf(text) : null;
  }

  private static Object rounded(@Nullable Object value, Arguments arguments) {
    BigDecimal rounded =
        new BigDecimal(Values.number(value))
            .setScale((int) arguments.integer("precision", 0), RoundingMode.HALF_EVEN);
    return Values.isInteger(value) ? (Object) rounded.longValue() : (Object) rounded.doubleValue();
  }

  private static @Nullable Object first(@Nullable Object value) {
    Iterator<?> all =
        value instanceof LazyItems g ? g.iterator() : Values.elements(value).iterator();
    return all.hasNext() ? all.next() : new Undefined("the first element");
  }

  private static List<@Nullable Object> attributes(@Nullable Object value, Arguments arguments) {
    List<@Nullable Object> all = Values.elements(value);
    all.replaceAll(element -> Members.path(element, arguments.get("attribute", null)));
    return all;
  }

  private static @Nullable Object sum(@Nullable Object value, Arguments arguments) {
    Object sum = arguments.get("start", 0L);
    for (Object element : attributes(value, arguments)) {
      sum = Arithmetic.add(sum, element);
    }
    return sum;
  }

  /** What an element is compared by. Jinja ignores case unless it is told otherwise. */
  private static @Nullable Object key(
      @Nullable Object element, @Nullable Object attribute, Arguments arguments) {
    if (attribute instanceof String several && several.contains(",")) {
      return Stream.of(several.split(",")).map(one -> key(element, one, arguments)).toList();
    }
    Object key = Values.plain(Members.path(element, attribute));
    return key instanceof String s && !arguments.flag("case_sensitive")
        ? s.toLowerCase(Locale.ROOT)
        : key;
  }

  private static List<@Nullable Object> sorted(
      @Nullable Object value, @Nullable Object attribute, Arguments arguments, boolean reverse) {
    List<@Nullable Object> all = Values.elements(value);
    all.sort((a, b) -> {
      Object x = key(reverse ? b : a, attribute, arguments);
      Object y = key(reverse ? a : b, attribute, arguments);
      return Values.equal(x, y) ? 0 : Values.order(x, y);
    });
    return all;
  }

  private static LazyItems unique(@Nullable Object value, Arguments arguments) {
    Set<@Nullable Object> seen = new HashSet<>();
    Object attribute = arguments.get("attribute", null);
    List<@Nullable Object> all = Values.elements(value);
    all.removeIf(element -> !seen.add(Values.key(key(element, attribute, arguments))));
    return new LazyItems(all);
  }

  /** These filters take none and other false values for empty lists. */
  private static List<@Nullable Object> elementsIfAny(@Nullable Object value) {
    return Values.isTrue(value) ? Values.elements(value) : new ArrayList<>();
  }

  private static List<@Nullable Object> mapped(
      @Nullable Object value,
      List<@Nullable Object> arguments,
      Map<String, @Nullable Object> named) {
    List<@Nullable Object> all = elementsIfAny(value);
    if (arguments.isEmpty()) {
      Arguments given = new Arguments("map", arguments, named, List.of("attribute", "default"));
      Object otherwise = given.get("default", null);
      all.replaceAll(element -> {
        Object found = Members.path(element, given.get("attribute"));
        return found instanceof Undefined && otherwise != null ? otherwise : found;
      });
    } else {
      String filter = Values.string(arguments.getFirst());
      all.replaceAll(e -> apply(filter, e, arguments.subList(1, arguments.size()), named));
    }
    return all;
  }

  private static List<@Nullable Object> selected(
      String name,
      @Nullable Object value,
      List<@Nullable Object> arguments,
      Map<String, @Nullable Object> named) {
    int test = name.endsWith("attr") ? 1 : 0;
    if (arguments.size() < test) {
      throw Values.unsupported(name + " without an attribute");
    }
    List<@Nullable Object> all = elementsIfAny(value);
    all.removeIf(element -> {
      Object tested = test == 0 ? element : Members.path(element, arguments.getFirst());
      boolean holds =
          arguments.size() == test
              ? Values.isTrue(tested)
              : Tests.holds(
                  Values.string(arguments.get(test)),
                  tested,
                  arguments.subList(test + 1, arguments.size()),
                  named);
      return holds == name.startsWith("reject");
    });
    return all;
  }
}
