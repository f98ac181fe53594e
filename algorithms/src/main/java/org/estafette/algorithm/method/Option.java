package org.estafette.algorithm.method;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A key of the configuration: its name, default, allowed values, and a sentence for the reference.
 * Declared as a constant in the method or record that uses it, which also {@linkplain
 * OptionValues#get reads} its value with it.
 *
 * @param <T> type of the value
 */
@API(status = API.Status.STABLE)
public final class Option<T> {
  private final String name;
  private final T defaultValue;
  private final String literal;
  private final String expected;
  private final String range;
  private final String meaning;
  private final Function<Object, @Nullable T> reader;
  private final Range bounds;
  private final boolean overridesDefault;
  private final @Nullable Scope scope;

  private Option(
      String name,
      T defaultValue,
      String literal,
      String expected,
      String range,
      String meaning,
      Function<Object, @Nullable T> reader) {
    this(name, defaultValue, literal, expected, range, meaning, reader, Range.ANY, false, null);
  }

  private Option(
      String name,
      T defaultValue,
      String literal,
      String expected,
      String range,
      String meaning,
      Function<Object, @Nullable T> reader,
      Range bounds,
      boolean overridesDefault,
      @Nullable Scope scope) {
    this.name = name;
    this.defaultValue = defaultValue;
    this.literal = literal;
    this.expected = expected;
    this.range = range;
    this.meaning = meaning;
    this.reader = reader;
    this.bounds = bounds;
    this.overridesDefault = overridesDefault;
    this.scope = scope;
  }

  /** An option with this one's name, meaning and scope that reads other values. */
  private <U> Option<U> derived(
      U byDefault, String written, String allowed, String in, Function<Object, @Nullable U> read) {
    return new Option<>(
        name, byDefault, written, allowed, in, meaning, read, Range.ANY, false, scope);
  }

  /** A number. */
  public static Option<Double> number(
      String name, double defaultValue, Range range, String meaning) {
    return ranged(name, defaultValue, "a number", range, meaning, Option::asNumber);
  }

  /** An integer. */
  public static Option<Integer> integer(
      String name, int defaultValue, Range range, String meaning) {
    return ranged(name, defaultValue, "a whole number", range, meaning, Option::asInteger);
  }

  /** An integer of 64 bits. */
  public static Option<Long> longInteger(
      String name, long defaultValue, Range range, String meaning) {
    return ranged(name, defaultValue, "a whole number", range, meaning, Option::asLong);
  }

  private static <N extends Number> Option<N> ranged(
      String name,
      N value,
      String what,
      Range range,
      String meaning,
      Function<Object, @Nullable N> parse) {
    String in = range.of(last(name));
    Function<Object, @Nullable N> read =
        given -> {
          N x = parse.apply(given);
          return x != null && range.contains(x.doubleValue()) ? x : null;
        };
    return new Option<>(
        name, value, literal(value), expected(what, in), in, meaning, read, range, false, null);
  }

  /**
   * A duration, such as 30s; without a unit it is in seconds.
   *
   * @param range in seconds
   */
  public static Option<Duration> duration(
      String name, String defaultValue, Range range, String meaning) {
    Duration duration = DurationText.parse(defaultValue);
    if (duration == null) {
      throw new IllegalArgumentException(name + "=" + defaultValue + " (expected a duration)");
    }
    String in = range.of(last(name));
    return new Option<>(
        name,
        duration,
        defaultValue,
        expected("a duration", in) + ", for example 30s",
        in,
        meaning,
        given -> {
          Duration value = DurationText.parse(given);
          return value != null && range.contains(value.toNanos() / 1e9) ? value : null;
        });
  }

  /** True or false. */
  public static Option<Boolean> flag(String name, boolean defaultValue, String meaning) {
    return new Option<>(
        name, defaultValue, literal(defaultValue), "true or false", "", meaning, Option::asFlag);
  }

  /** Any text. */
  public static Option<String> text(String name, String defaultValue, String meaning) {
    return new Option<>(
        name, defaultValue, literal(defaultValue), "a string", "", meaning, String::valueOf);
  }

  /** A number of bytes, such as 64MiB. */
  public static Option<Long> bytes(String name, String defaultValue, String meaning) {
    Long bytes = ByteSize.parse(defaultValue);
    if (bytes == null) {
      throw new IllegalArgumentException(name + "=" + defaultValue + " (expected a size)");
    }
    return new Option<>(
        name, bytes, defaultValue, "a size, for example 64MiB", "", meaning, ByteSize::parse);
  }

  /** One of several words, ignoring case. */
  public static Option<String> choice(
      String name, String defaultValue, List<String> words, String meaning) {
    return new Option<>(
        name,
        defaultValue,
        literal(defaultValue),
        "one of " + String.join(", ", words),
        "",
        meaning,
        given -> {
          String word = String.valueOf(given).toLowerCase(Locale.ROOT);
          return words.contains(word) ? word : null;
        });
  }

  /** A constant of an enum, written like {@code heavy-ball}, ignoring case. */
  public static <E extends Enum<E>> Option<E> choice(String name, E defaultValue, String meaning) {
    Map<String, E> words = new LinkedHashMap<>();
    for (E constant : defaultValue.getDeclaringClass().getEnumConstants()) {
      words.put(word(constant), constant);
    }
    return choice(name, word(defaultValue), List.copyOf(words.keySet()), meaning)
        .map(word -> Objects.requireNonNull(words.get(word)));
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** A list of at least {@code size} integers. */
  public static Option<List<Integer>> integers(
      String name, List<Integer> defaultValue, Range each, int size, String meaning) {
    String in = each.of("each");
    return new Option<>(
        name,
        defaultValue,
        literal(defaultValue),
        Texts.format(
            "a list of %swhole numbers, each %s, for example [512, 256]",
            size > 0 ? "at least " + size + " " : "", in),
        "",
        meaning,
        given -> {
          List<Integer> numbers = asList(given, integer(name, 0, each, "")::read);
          return numbers != null && numbers.size() >= size ? numbers : null;
        });
  }

  /**
   * A list that is empty by default.
   *
   * @param expected describes the whole list
   * @param element converts an element; null if it is not allowed
   */
  public static <E> Option<List<E>> list(
      String name, String expected, Function<Object, @Nullable E> element, String meaning) {
    return new Option<>(
        name, List.of(), "[]", expected, "", meaning, given -> asList(given, element));
  }

  /** A list of numbers that is empty by default. */
  public static Option<List<Double>> numbers(String name, Range each, String meaning) {
    String in = each.of("each");
    return new Option<>(
        name,
        List.of(),
        "[]",
        expected("a list of numbers", in) + ", for example [1, 0.5]",
        in,
        meaning,
        given -> asList(given, number(name, 0, each, "")::read));
  }

  /** Pairs of workers, as {@code [[0, 1], [1, 2]]}; none by default. */
  public static Option<List<List<Integer>>> pairs(String name, String meaning) {
    Option<List<Integer>> pair =
        integers(name, List.of(), Range.atLeast(0), 2, "").where("two", both -> both.size() == 2);
    return list(name, "pairs of workers, for example [[0, 1], [1, 2]]", pair::read, meaning);
  }

  /** The same option, which also accepts a word that stands for this value. The default stays. */
  public Option<T> or(String word, T value) {
    return derived(
        defaultValue,
        literal,
        expected + ", or " + word,
        rangeWith(word),
        given -> isWord(given, word) ? value : reader.apply(given));
  }

  /** The same option, which also accepts a word such as "auto" or "off" and defaults to it. */
  public Option<Optional<T>> or(String word) {
    return derived(
        Optional.empty(),
        literal(word),
        expected + ", or " + word,
        rangeWith(word),
        given -> isWord(given, word) ? Optional.empty() : readAs(given, Optional::of));
  }

  /**
   * The same option, which also accepts a path. Its value is text: the path, or what this option
   * reads. A number outside the range is still refused.
   */
  public Option<String> orPath() {
    return derived(
        String.valueOf(defaultValue),
        literal,
        expected + ", or a path",
        range,
        given -> {
          T value = reader.apply(given);
          if (value != null) {
            return String.valueOf(value);
          }
          return given instanceof String path && !path.isBlank() && asNumber(path) == null
              ? path
              : null;
        });
  }

  /** The same option with another default. */
  public Option<T> withDefault(T other) {
    return copy(name, other, literal(other), true, scope);
  }

  /** The same option, whose values are converted. */
  public <U> Option<U> map(Function<T, U> convert) {
    return derived(
        convert.apply(defaultValue), literal, expected, range, given -> readAs(given, convert));
  }

  private <U> @Nullable U readAs(Object given, Function<T, U> convert) {
    T value = reader.apply(given);
    return value == null ? null : convert.apply(value);
  }

  /**
   * The same option, which accepts only some of its values.
   *
   * @param allowed describes them, in errors and in the reference
   */
  public Option<T> where(String allowed, Predicate<T> test) {
    return derived(
        defaultValue,
        literal,
        allowed,
        allowed,
        given -> {
          T value = reader.apply(given);
          return value != null && test.test(value) ? value : null;
        });
  }

  /** The same {@linkplain #integer integer}, with an upper limit that another key sets. */
  public Option<T> atMost(int most) {
    Range narrow = new Range(bounds.least(), bounds.above(), most, false);
    return where(
        expected("a whole number", narrow.of(last(name))),
        value -> narrow.contains(((Number) value).doubleValue()));
  }

  /** A method's option by its whole key, such as {@code outer.rate} for {@code rate}. */
  public Option<T> under(String section) {
    return copy(section + "." + name, defaultValue, literal, false, scope);
  }

  /** The same option with a scope of its own. */
  public Option<T> in(Scope other) {
    return copy(name, defaultValue, literal, overridesDefault, other);
  }

  /** An option that reads the same values as this one. */
  private Option<T> copy(
      String key, T value, String written, boolean overrides, @Nullable Scope of) {
    return new Option<>(
        key, value, written, expected, range, meaning, reader, bounds, overrides, of);
  }

  /**
   * Who decides its value on a node; empty if that is as for its section, or its kind of method.
   */
  public Optional<Scope> scope() {
    return Optional.ofNullable(scope);
  }

  /** Whether it is another method's option {@linkplain #withDefault with another default}. */
  boolean overridesDefault() {
    return overridesDefault;
  }

  /**
   * Its key: for a method, below the section of its kind, such as {@code momentum} or {@code
   * gpt.width}; otherwise below {@code estafette}, such as {@code guard.probation}.
   */
  public String name() {
    return name;
  }

  /** The value if none is given. */
  public T defaultValue() {
    return defaultValue;
  }

  /** The default as written in a configuration file. */
  public String literal() {
    return literal;
  }

  /** A description of the allowed values. */
  public String expected() {
    return expected;
  }

  /** Its meaning, with the range if there is one, for the reference. */
  public String meaning() {
    return range.isEmpty() ? meaning : meaning + " [" + range + "]";
  }

  /**
   * Converts a value as read from a configuration file: a number, boolean, text or list; numbers
   * may also be given as text.
   *
   * @return null if it is not what is {@link #expected}
   */
  public @Nullable T read(Object given) {
    return reader.apply(given);
  }

  @Override
  public String toString() {
    return name;
  }

  private String rangeWith(String word) {
    return range.isEmpty() ? "" : "\"" + word + "\", " + range;
  }

  private static boolean isWord(Object given, String word) {
    return given instanceof String text && text.equalsIgnoreCase(word);
  }

  private static String expected(String what, String range) {
    return range.isEmpty() ? what : what + (range.matches("[<>].*") ? " " : ", ") + range;
  }

  private static String literal(Object value) {
    return value instanceof String text
        ? "\"" + text + "\""
        : String.valueOf(value).replace(".0E", "e").replace("E", "e");
  }

  private static String last(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }

  private static @Nullable Double asNumber(Object given) {
    if (given instanceof Number n) {
      return n.doubleValue();
    }
    try {
      return given instanceof String text ? Double.valueOf(text.strip()) : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static @Nullable Integer asInteger(Object given) {
    Double x = asNumber(given);
    return x != null && x == Math.rint(x) && Math.abs(x) <= Integer.MAX_VALUE
        ? Integer.valueOf(x.intValue())
        : null;
  }

  private static @Nullable Long asLong(Object given) {
    try {
      return Long.valueOf(String.valueOf(given).strip()); // A double would drop digits of a seed.
    } catch (NumberFormatException e) {
      Double x = asNumber(given);
      return x != null && x % 1 == 0 ? Long.valueOf(x.longValue()) : null;
    }
  }

  private static <E> @Nullable List<E> asList(Object given, Function<Object, @Nullable E> element) {
    if (!(given instanceof List<?> list)) {
      return null;
    }
    List<E> values = new ArrayList<>();
    for (Object each : list) {
      E value = each == null ? null : element.apply(each);
      if (value == null) {
        return null;
      }
      values.add(value);
    }
    return List.copyOf(values);
  }

  private static @Nullable Boolean asFlag(Object given) {
    if (given instanceof Boolean flag) {
      return flag;
    }
    // As in HOCON.
    return switch (String.valueOf(given).toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on" -> Boolean.TRUE;
      case "false", "no", "off" -> Boolean.FALSE;
      default -> null;
    };
  }
}
