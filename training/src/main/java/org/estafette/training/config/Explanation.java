package org.estafette.training.config;

import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.estafette.training.config.reference.ChosenMethods;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.reference.UnknownKeyCheck;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.DecimalText;
import org.estafette.training.config.setting.Reason;
import org.estafette.training.config.setting.RedactedConfig;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/** Tells users what the value of a key is, where it came from and why. */
public final class Explanation {
  private Explanation() {}

  /** Refuses a name that is neither a key nor a section. The message names the {@code option}. */
  public static void check(String option, String name) {
    String key = ConfigReader.shortName(name);
    if (!key.matches("[\\w-]+(\\.[\\w-]+)*")) {
      throw new ConfigException(
          option + " " + name + " (expected a key or a section, such as inner.rate)");
    }
    if (!Reference.CONFIG.hasPath(Settings.ROOT + key)) {
      UnknownKeyCheck.check(Settings.NONE.withOption(option, key, "").tree());
    }
  }

  /** The keys that a name stands for: itself, or those of its section. */
  public static List<String> keys(RunConfig config, String name) {
    return Settings.of(config.source(), Source.USER)
        .in(ConfigReader.shortName(name))
        .map(Setting::key)
        .toList();
  }

  /** The value, its source and reason, what it has replaced, and what the key means. */
  public static List<String> of(RunConfig config, String key) {
    Setting setting = config.settings().get(key);
    List<String> lines = new ArrayList<>();
    lines.add(key + " = " + shown(key, setting.value()));
    lines.add("  from      " + source(setting));
    reason(setting).ifPresent(why -> lines.add("  why       " + why));
    for (Setting earlier : setting.history().skip(1).toList()) {
      String why = reason(earlier).map(text -> ": " + text).orElse("");
      lines.add("  replaces  " + withSource(key, earlier) + why);
    }
    for (Setting option : config.settings().in(ChosenMethods.asOption(key)).toList()) {
      if (!option.key().equals(key)) {
        lines.add("  yields to " + option.key() + " = " + withSource(key, option));
      }
    }
    String path = Settings.ROOT + key;
    if (Reference.CONFIG.hasPath(path)) {
      if (!config.hasDefault(key)) {
        lines.add(
            "  default   " + shown(key, Reference.allDefaults(config.source()).getValue(path)));
      }
      List<String> comments = Reference.CONFIG.getValue(path).origin().comments();
      if (!comments.isEmpty()) {
        lines.add(
            "  meaning   " + comments.stream().map(String::strip).collect(Collectors.joining(" ")));
      }
    }
    return lines;
  }

  private static String withSource(String key, Setting setting) {
    return shown(key, setting.value()) + " from " + source(setting);
  }

  private static String source(Setting setting) {
    ConfigOrigin origin = setting.value().origin();
    return switch (setting.source()) {
      case DEFAULT -> "the defaults";
      case RULE -> setting.isTuned() ? "a rule of tuning" : "a rule";
      case USER ->
          (origin.lineNumber() > 0 ? "the file (" : "the command line (")
              + origin.description()
              + ")";
      case BEGUN_RUN -> "the run's saved settings (" + origin.description() + ")";
      case COORDINATOR -> "the coordinator";
    };
  }

  private static Optional<String> reason(Setting setting) {
    Optional<String> reason = Optional.ofNullable(setting.reason()).map(Reason::text);
    return switch (setting.source()) {
      case RULE, COORDINATOR -> reason;
      case BEGUN_RUN -> ConfigWriter.recordedReason(setting).or(() -> reason);
      case DEFAULT, USER -> Optional.empty();
    };
  }

  private static String shown(String key, ConfigValue given) {
    ConfigValue value =
        given.atKey("value").isResolved()
            ? RedactedConfig.of(key, given)
            : ConfigValueFactory.fromAnyRef("a reference");
    return value.unwrapped() instanceof Double number
        ? DecimalText.of(number)
        : value.render(ConfigRenderOptions.concise().setJson(false));
  }
}
