package org.estafette.actor.session;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * The settings that decide how far a run's steps go, and so whether it diverges.
 *
 * @param values by key, as they are typed
 */
record StepSettings(Map<String, String> values) {
  private static final String RATE = "inner.rate";
  private static final String OPTIMIZER = "inner.optimizer";

  /** The options of users' classes are left out, since they may hold secrets. */
  private static final Pattern KEYS =
      Pattern.compile(
          "(?!.*options)((inner|outer|guard|staleness|loss|local-steps|exchange|gossip|relay)\\..*"
              + "|schedule\\.(kind|scope|scaling|warmup|floor|cooldown)"
              + "|model\\.(batch|accumulate)|compute\\.precision)");

  StepSettings {
    values = new TreeMap<>(values);
  }

  static StepSettings of(RunConfig config) {
    return of(config, Setting::value);
  }

  /** Those that a resumed run had before this start. */
  static StepSettings asBegun(RunConfig config) {
    return of(
        config,
        setting -> {
          Setting begun = setting;
          while (begun.source() != Source.BEGUN_RUN && begun.replaced() != null) {
            begun = begun.replaced();
          }
          return (begun.source() == Source.BEGUN_RUN ? begun : setting).value();
        });
  }

  private static StepSettings of(RunConfig config, Function<Setting, ConfigValue> value) {
    Map<String, String> values = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> e : config.source().getConfig("estafette").entrySet()) {
      if (KEYS.matcher(e.getKey()).matches()) {
        values.put(e.getKey(), text(value.apply(config.settings().get(e.getKey()))));
      }
    }
    return new StepSettings(values);
  }

  private static String text(ConfigValue value) {
    String text =
        value.unwrapped() instanceof String word
            ? word
            : value.render(ConfigRenderOptions.concise());
    try {
      return text(new BigDecimal(text));
    } catch (NumberFormatException e) {
      return text;
    }
  }

  private static String text(BigDecimal number) {
    BigDecimal plain = number.stripTrailingZeros();
    return plain.scale() < -9 ? plain.toString() : plain.toPlainString();
  }

  private BigDecimal rate() {
    return new BigDecimal(values.getOrDefault(RATE, "0"));
  }

  private StepSettings withRate(BigDecimal rate) {
    Map<String, String> changed = new TreeMap<>(values);
    changed.put(RATE, text(rate));
    return new StepSettings(changed);
  }

  StepSettings withHalfTheRate() {
    return withRate(rate().multiply(new BigDecimal("0.5")));
  }

  /** With the other's rate if that is lower. The rates of two optimizers do not compare. */
  StepSettings noFasterThan(StepSettings other) {
    return isFasterThan(other) && !differingFrom(other).containsKey(OPTIMIZER)
        ? withRate(other.rate())
        : this;
  }

  boolean isFasterThan(StepSettings other) {
    return rate().compareTo(other.rate()) > 0;
  }

  /** Its values for the keys that the other has too, with another value. */
  Map<String, String> differingFrom(StepSettings other) {
    Map<String, String> differing = new TreeMap<>(values);
    differing
        .entrySet()
        .removeIf(e -> other.values.getOrDefault(e.getKey(), e.getValue()).equals(e.getValue()));
    return differing;
  }

  /**
   * The options with which a resume gets these settings.
   *
   * @param now those of the run
   * @param recorded its configuration file
   */
  List<String> options(StepSettings now, Path recorded) {
    Map<String, String> typed = differingFrom(now);
    try {
      // One setting may bring others with it, as an optimizer does with its defaults.
      Settings given = ConfigReader.set(typed);
      typed.putAll(differingFrom(of(Request.of(given).resuming(recorded).resolve())));
    } catch (ConfigException e) {
      // The resume says what is wrong with the file.
    }
    return asOptions(typed);
  }

  static List<String> asOptions(Map<String, String> settings) {
    List<String> words = new ArrayList<>();
    settings.forEach((key, value) ->
        words.addAll(
            key.equals(RATE) && !value.equals("0")
                ? List.of("--lr", value)
                : List.of("--set", key + "=" + value)));
    return words;
  }
}
