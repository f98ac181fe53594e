package org.estafette.training.config.key;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionReader;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/** Reads the section {@code estafette}. Errors say which key is wrong and where it was set. */
public final class SectionReader implements OptionReader {
  private final Config config;
  private final Keys declared;

  public SectionReader(Config config, Keys declared) {
    this.config = config;
    this.declared = declared;
  }

  /** The keys that the sections declare; all others are options of methods. */
  Keys declared() {
    return declared;
  }

  @Override
  public <T> T get(Option<T> option) {
    Object given = written(raw(option.name()));
    // An option of text would take a list or a section as text too.
    boolean fits = given instanceof String || !(option.defaultValue() instanceof String);
    T value = given != null && fits ? option.read(given) : null;
    if (value == null) {
      throw invalid(option, option.expected());
    }
    return value;
  }

  /**
   * Text, a list of such values, or a map; null for null. Numbers stay text, so that a folder named
   * 1.10 does not become 1.1.
   */
  private static @Nullable Object written(ConfigValue value) {
    Config alone = value.atKey("value");
    return switch (value.valueType()) {
      case NULL -> null;
      case STRING, NUMBER, BOOLEAN -> alone.getString("value");
      case LIST, OBJECT -> {
        // HOCON takes a section with the keys 0, 1, … for a list: --set workers.speeds.0=1.
        if (value instanceof ConfigObject section
            && section.keySet().stream().noneMatch(key -> key.matches("[0-9]{1,9}"))) {
          yield section.unwrapped();
        }
        yield alone.getList("value").stream().map(SectionReader::written).toList();
      }
    };
  }

  public boolean isList(Option<?> option) {
    return raw(option.name()) instanceof ConfigList;
  }

  public ConfigException invalid(Option<?> option, String expected) {
    return invalid(option.name(), expected);
  }

  public ConfigException invalid(String key, String expected) {
    var value = raw(key);
    return ConfigException.formatted(
        "estafette.%s = %s (%s); expected %s",
        key, value.unwrapped(), value.origin().description(), expected);
  }

  /** The value as written, even if it is null, which {@link Config#getValue} rejects. */
  private ConfigValue raw(String key) {
    ConfigValue value = config.root();
    for (String name : ConfigUtil.splitPath(key)) {
      value = Objects.requireNonNull(((ConfigObject) value).get(name), key);
    }
    return value;
  }

  /** Checks a method's option and returns it as written. */
  public Object check(String key, Option<?> option) {
    return checkAny(key, List.of(option));
  }

  /** Checks that one of these options accepts the value; the message is that of the first. */
  Object checkAny(String key, List<Option<?>> options) {
    Object given = forMethod(key);
    if (given == null || options.stream().allMatch(option -> option.read(given) == null)) {
      throw invalid(key, options.getFirst().expected());
    }
    return given;
  }

  /** Methods get numbers and flags as such. A section may stand for a list here too. */
  private @Nullable Object forMethod(String key) {
    ConfigValue value = raw(key);
    return value instanceof ConfigObject ? written(value) : value.unwrapped();
  }

  public String text(String key) {
    return get(key, "a string", () -> config.getString(key));
  }

  public List<String> texts(String key) {
    return get(key, "a list", () -> config.getStringList(key));
  }

  /** A section in which users choose the keys. */
  public Map<String, String> map(String key) {
    Map<String, String> map = new TreeMap<>();
    get(key, "a section { … }", () -> config.getConfig(key))
        .entrySet()
        .forEach(e -> map.put(e.getKey(), String.valueOf(e.getValue().unwrapped())));
    return map;
  }

  private <T> T get(String key, String expected, Supplier<T> value) {
    try {
      return value.get();
    } catch (com.typesafe.config.ConfigException e) {
      throw invalid(key, expected);
    }
  }
}
