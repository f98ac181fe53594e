package org.estafette.training.config.reference;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.training.config.setting.WholeNumber;
import org.jspecify.annotations.Nullable;

/**
 * Expands shorthand: a duration without a unit, and {@code 4M} for a number. HOCON reads {@code
 * checkpoint.every = 60} as milliseconds, but users mean seconds.
 */
public final class ShortForms {
  private static final Pattern NUMBER = Pattern.compile("[-+]?[0-9.]+([eE][-+]?[0-9]+)?");
  private static final Pattern DURATION = Pattern.compile("[0-9]+(ms|s|m|h|d)");
  private static final Map<String, Object> DEFAULTS =
      Reference.CONFIG.entrySet().stream()
          .collect(Collectors.toMap(Map.Entry::getKey, e -> e.getValue().unwrapped()));

  private ShortForms() {}

  /**
   * Expands all values of a resolved configuration.
   *
   * @param unit of durations that have none
   */
  public static Config expand(Config config, String unit) {
    return expand(config.root(), "", unit).toConfig();
  }

  /** Walks the tree itself, because {@link Config#entrySet} hashes every section many times. */
  private static ConfigObject expand(ConfigObject section, String prefix, String unit) {
    ConfigObject all = section;
    for (String name : section.keySet()) {
      ConfigValue value = Objects.requireNonNull(section.get(name));
      String key = prefix + (name.contains(".") ? ConfigUtil.quoteString(name) : name);
      if (value instanceof ConfigObject inner) {
        all = all.withValue(name, expand(inner, key + ".", unit));
      } else if (value.unwrapped() != null) {
        Object expanded = expandValue(value.unwrapped(), defaultOf(key), unit);
        if (expanded != null) {
          all =
              all.withValue(
                  name, ConfigValueFactory.fromAnyRef(expanded).withOrigin(value.origin()));
        }
      }
    }
    return all;
  }

  private static @Nullable Object defaultOf(String key) {
    return key.startsWith("estafette.mailboxes.") && key.endsWith(".capacity")
        ? QueueOptions.CAPACITY.defaultValue()
        : DEFAULTS.get(key);
  }

  /** Null if the value is not shorthand. The key's default shows its type. */
  private static @Nullable Object expandValue(
      Object given, @Nullable Object defaultValue, String unit) {
    if (defaultValue instanceof String text && DURATION.matcher(text).matches()) {
      return NUMBER.matcher(given.toString()).matches() ? given + unit : null;
    }
    if (defaultValue instanceof Number && given instanceof String text) {
      try {
        return WholeNumber.parse(text);
      } catch (NumberFormatException e) {
        return null; // Reported when the key is read.
      }
    }
    return null;
  }
}
