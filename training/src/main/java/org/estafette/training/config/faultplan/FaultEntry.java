package org.estafette.training.config.faultplan;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.estafette.notice.Texts;
import org.estafette.training.config.reference.UnknownKeyCheck;
import org.estafette.training.config.setting.ConfigException;

/** One section of a fault plan. Unknown keys are errors. */
final class FaultEntry {
  private static final String NAME = "server, worker-0, worker-1 …, or the name of a node";

  private final String path;
  private final ConfigObject section;
  private final Config values;

  /**
   * @param path of the section in its plan, for messages
   * @param known keys that the section may have
   * @throws ConfigException naming each unknown key and the nearest known one
   */
  FaultEntry(String path, ConfigObject section, Set<String> known) {
    this.path = path;
    this.section = section;
    this.values = section.toConfig();
    List<String> problems = new ArrayList<>();
    for (String key : section.keySet()) {
      if (!known.contains(key)) {
        problems.add(
            Texts.format(
                "unknown key %s.%s (%s); did you mean %s?",
                path,
                key,
                section.get(key).origin().description(),
                UnknownKeyCheck.nearest(key, new TreeSet<>(known))));
      }
    }
    if (!problems.isEmpty()) {
      throw new ConfigException(String.join("\n", problems));
    }
  }

  boolean has(String key) {
    return section.containsKey(key);
  }

  ConfigException invalid(String key, String expected) {
    ConfigValue value = section.get(key);
    String seen = value == null ? "is missing" : "= " + value.unwrapped();
    String where = (value == null ? section : value).origin().description();
    return ConfigException.formatted(
        "%s.%s %s (%s); expected %s", path, key, seen, where, expected);
  }

  String text(String key, String expected) {
    ConfigValue value = section.get(key);
    if (value == null
        || value.valueType() == ConfigValueType.LIST
        || value.valueType() == ConfigValueType.OBJECT
        || value.valueType() == ConfigValueType.NULL) {
      throw invalid(key, expected);
    }
    return values.getString(key).strip();
  }

  /** An enum constant, written in lower case with hyphens. */
  <E extends Enum<E>> E oneOf(String key, Class<E> type) {
    List<String> words = new ArrayList<>();
    for (E constant : type.getEnumConstants()) {
      String word = constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
      words.add(word);
      if (has(key) && text(key, "a word").toLowerCase(Locale.ROOT).equals(word)) {
        return constant;
      }
    }
    throw invalid(key, "one of " + String.join(", ", words));
  }

  double within(String key, double least, double most) {
    String expected = "a number, " + least + " … " + most;
    return parsed(key, expected, Double::valueOf, value -> value >= least && value <= most);
  }

  long integer(String key, long least, long most) {
    String expected = "a whole number, " + least + " … " + most;
    return parsed(key, expected, Long::valueOf, value -> value >= least && value <= most);
  }

  private <T> T parsed(
      String key, String expected, Function<String, T> parser, Predicate<T> valid) {
    try {
      T value = parser.apply(text(key, expected));
      if (valid.test(value)) {
        return value;
      }
    } catch (NumberFormatException | com.typesafe.config.ConfigException e) {
      // Reported below.
    }
    throw invalid(key, expected);
  }

  boolean flag(String key, boolean otherwise) {
    if (!has(key)) {
      return otherwise;
    }
    String expected = "true or false";
    return switch (text(key, expected)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw invalid(key, expected);
    };
  }

  /** A duration in seconds, given as a number or as a HOCON duration. */
  double seconds(String key, double most) {
    String expected = "seconds, 0 … " + most + ", or a duration, for example 5s";
    Function<String, Double> parser =
        text ->
            text.matches("[-+0-9.eE]+")
                ? Double.parseDouble(text)
                : values.getDuration(key).toNanos() / 1e9;
    return parsed(key, expected, parser, value -> value >= 0 && value <= most);
  }

  double seconds(String key, double most, double otherwise) {
    return has(key) ? seconds(key, most) : otherwise;
  }

  /** The name of a participant or of a node. */
  String name(String key) {
    return name(key, text(key, NAME), NAME);
  }

  List<String> names(String key) {
    String expected = "a list of participants or nodes, for example [worker-0, worker-1]";
    List<String> all = words(key, expected).stream().map(n -> name(key, n, expected)).toList();
    if (all.isEmpty()) {
      throw invalid(key, expected);
    }
    return all;
  }

  private String name(String key, String name, String expected) {
    if (!name.matches("[!-~]{1,200}")) {
      throw invalid(key, expected);
    }
    return name;
  }

  List<String> words(String key, String expected) {
    try {
      return values.getStringList(key);
    } catch (com.typesafe.config.ConfigException e) {
      throw invalid(key, expected);
    }
  }
}
