package org.estafette.training.config.setting;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The configuration for display: only the run's own section, without secrets. Options of users'
 * classes may contain some, and not everyone who may see a run may know them.
 */
public final class RedactedConfig {
  private static final String ROOT = "estafette";
  private static final Set<String> SECRET =
      Set.of("password", "secret", "token", "credential", "credentials");
  private static final ConfigValue HIDDEN =
      ConfigValueFactory.fromAnyRef("(hidden)", "hidden by management");

  private RedactedConfig() {}

  public static ConfigObject of(String hocon) {
    ConfigObject all = ConfigFactory.parseString(hocon).root();
    return redactObject(all.containsKey(ROOT) ? all.withOnlyKey(ROOT) : all.withoutKey("akka"));
  }

  /** One value for display. */
  public static ConfigValue of(String key, ConfigValue value) {
    return ConfigUtil.splitPath(key).stream().anyMatch(RedactedConfig::secret)
        ? HIDDEN
        : redact(value);
  }

  private static ConfigObject redactObject(ConfigObject object) {
    ConfigObject shown = object;
    for (Map.Entry<String, ConfigValue> e : object.entrySet()) {
      shown = shown.withValue(e.getKey(), secret(e.getKey()) ? HIDDEN : redact(e.getValue()));
    }
    return shown;
  }

  private static ConfigValue redact(ConfigValue value) {
    return switch (value) {
      case ConfigObject object -> redactObject(object);
      case ConfigList list ->
          ConfigValueFactory.fromIterable(list.stream().map(RedactedConfig::redact).toList())
              .withOrigin(list.origin());
      default -> value.unwrapped() instanceof String text && Secrets.areIn(text) ? HIDDEN : value;
    };
  }

  /**
   * Decides by the last word of the key: {@code tokens} is a number, {@code password-file} a path.
   */
  private static boolean secret(String key) {
    String[] words = key.split("[^\\p{Alnum}]+|(?<=[a-z0-9])(?=[A-Z])");
    return words.length > 0 && SECRET.contains(words[words.length - 1].toLowerCase(Locale.ROOT));
  }
}
