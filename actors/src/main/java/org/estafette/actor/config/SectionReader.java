package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.method.Option;

/** Reads values of one section. Errors say which key is wrong and where it was set. */
final class SectionReader {
  private final Config config;

  SectionReader(Config config) {
    this.config = config;
  }

  ConfigException invalid(String key, String expected) {
    var value = raw(key);
    return new ConfigException(
        "estafette."
            + key
            + " = "
            + value.unwrapped()
            + " ("
            + value.origin().description()
            + "); expected "
            + expected);
  }

  /** The value as written, even if it is null, which {@link Config#getValue} rejects. */
  private ConfigValue raw(String key) {
    ConfigValue value = config.root();
    for (String name : ConfigUtil.splitPath(key)) {
      value = java.util.Objects.requireNonNull(((ConfigObject) value).get(name), key);
    }
    return value;
  }

  /** Checks a method's option and returns it as written. */
  Object check(String key, Option<?> option) {
    Object given = raw(key).unwrapped();
    Object value = given == null ? null : option.read(given);
    if (value == null) {
      throw invalid(key, option.expected());
    }
    return given;
  }

  /** Checks that one of these options accepts the value; the message is that of the first. */
  void checkAny(String key, List<Option<?>> options) {
    Object given = raw(key).unwrapped();
    if (given == null || options.stream().allMatch(option -> option.read(given) == null)) {
      throw invalid(key, options.getFirst().expected());
    }
  }

  String text(String key) {
    return get(key, "a string", () -> config.getString(key));
  }

  boolean flag(String key) {
    return get(key, "true or false", () -> config.getBoolean(key));
  }

  String oneOf(String key, String... allowed) {
    String value = text(key).toLowerCase(Locale.ROOT);
    for (String a : allowed) {
      if (a.equals(value)) {
        return value;
      }
    }
    throw invalid(key, "one of " + String.join(", ", allowed));
  }

  long integer(String key, long least, long most) {
    long value = get(key, "a whole number", () -> config.getLong(key));
    boolean whole = config.getDouble(key) % 1 == 0; // getLong would cut the rest off.
    if (!whole || value < least || value > most) {
      throw invalid(key, "a whole number, " + least + " … " + most);
    }
    return value;
  }

  int count(String key, int least) {
    return (int) integer(key, least, Integer.MAX_VALUE);
  }

  /** A number in [least, most]. */
  double within(String key, double least, double most) {
    double value = get(key, "a number", () -> config.getDouble(key));
    if (!(value >= least && value <= most)) {
      throw invalid(key, "a number, " + least + " … " + most);
    }
    return value;
  }

  /** A number in [least, below). */
  double below(String key, double least, double below) {
    double value = within(key, least, Double.MAX_VALUE);
    if (!(value < below)) {
      throw invalid(key, "a number, " + least + " <= " + key + " < " + below);
    }
    return value;
  }

  double above0(String key) {
    double value = within(key, -Double.MAX_VALUE, Double.MAX_VALUE);
    if (!(value > 0)) {
      throw invalid(key, "a number > 0");
    }
    return value;
  }

  boolean is(String key, String word) {
    return raw(key).valueType() == ConfigValueType.STRING && config.getString(key).equals(word);
  }

  Duration duration(String key) {
    Duration value = get(key, "a duration, for example 30s", () -> config.getDuration(key));
    if (value.isNegative()) {
      throw invalid(key, "a duration >= 0");
    }
    return value;
  }

  Duration durationAbove0(String key) {
    Duration value = duration(key);
    if (value.isZero()) {
      throw invalid(key, "a duration > 0, for example 30s");
    }
    return value;
  }

  double seconds(String key) {
    return duration(key).toNanos() / 1e9;
  }

  long bytes(String key) {
    return get(key, "a size, for example 64MiB", () -> config.getBytes(key));
  }

  List<Double> numbers(String key) {
    return get(key, "a list of numbers, for example [1, 0.5]", () -> config.getDoubleList(key));
  }

  List<String> texts(String key) {
    return get(
        key, "a list of strings, for example [\"layers.1\"]", () -> config.getStringList(key));
  }

  List<? extends Config> sections(String key, String expected) {
    return get(key, expected, () -> config.getConfigList(key));
  }

  Map<String, String> map(String key) {
    Map<String, String> map = new TreeMap<>();
    get(key, "a section { … }", () -> config.getConfig(key))
        .entrySet()
        .forEach(e -> map.put(e.getKey(), String.valueOf(e.getValue().unwrapped())));
    return map;
  }

  <T> T get(String key, String expected, java.util.function.Supplier<T> value) {
    try {
      return value.get();
    } catch (com.typesafe.config.ConfigException e) {
      throw invalid(key, expected);
    }
  }
}
