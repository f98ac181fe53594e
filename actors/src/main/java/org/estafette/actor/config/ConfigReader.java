package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a run's configuration. The command line overrides the file, which overrides the reference.
 */
public final class ConfigReader {
  private static final String ROOT = "estafette";

  /** Keys that concern one node only, such as its addresses; other nodes have their own values. */
  private static final List<String> NODE_LOCAL =
      List.of(
          "cluster",
          "management",
          "security",
          "history.folder",
          "channel.host",
          "channel.port",
          "channel.advertise",
          "faults.plan");

  private ConfigReader() {}

  /** The reference configuration: every key with its default. */
  public static Config reference() {
    return Reference.CONFIG;
  }

  /**
   * Reads a configuration.
   *
   * @param file HOCON with an {@code estafette} section; null for the defaults
   * @param settings keys relative to {@code estafette}, with their values in HOCON
   * @throws ConfigException if a key is unknown or a value is out of range
   */
  public static RunConfig read(@Nullable Path file, Map<String, String> settings) {
    return read(file, settings, RenamedKeys.ALL);
  }

  /**
   * Reads the configuration in a run's folder, which an earlier release may have written.
   *
   * @param settings as for {@link #read}
   */
  public static RunConfig recorded(Path file, Map<String, String> settings) {
    Config own = FormerDefaults.complete(HoconFile.parse(file, "configuration", ""));
    return of(settings(settings, RenamedKeys.ALL).withFallback(own));
  }

  /** Settings that a run keeps even if it is resumed with another configuration. */
  public static Map<String, String> kept(Path recorded) {
    Config own = FormerDefaults.complete(HoconFile.parse(recorded, "configuration", ""));
    return FormerDefaults.in(own);
  }

  static RunConfig read(@Nullable Path file, Map<String, String> settings, RenamedKeys renamed) {
    Config own = ConfigFactory.empty();
    if (file != null) {
      own = HoconFile.parse(file, "configuration", "");
      for (String top : own.root().keySet()) {
        if (!top.equals(ROOT) && !top.equals("akka")) {
          throw new ConfigException(
              "unknown key "
                  + top
                  + " ("
                  + own.root().get(top).origin().description()
                  + "); a run's keys belong in the section 'estafette { … }'");
        }
      }
    }
    Config set = settings(settings, renamed);
    return file == null
        ? of(Tuning.suggest(set))
        : of(set.withFallback(renamed.written(own, file)));
  }

  /** Today's name of a key, without {@code estafette.}. */
  public static String currentName(String key) {
    return RenamedKeys.ALL.current(key.replaceFirst("^estafette\\.", ""));
  }

  /** A hint for each former key name that the user wrote. */
  public static List<String> formerNames(RunConfig config) {
    return RenamedKeys.ALL.hints(config.source());
  }

  /** Adds the former names of keys, for HTTP clients written against an earlier release. */
  public static ConfigObject withFormerNames(ConfigObject config) {
    return RenamedKeys.ALL.withFormerNames(config.toConfig()).root();
  }

  /** The settings that tuning chose, each with its reason. */
  public static List<String> choices(RunConfig config) {
    return config.tuned() ? Tuning.reasons(config) : List.of();
  }

  /** Whether a file gives this key a value, relative to {@code estafette}. */
  public static boolean sets(Path file, String key) {
    return RenamedKeys.ALL
        .current(HoconFile.parse(file, "configuration", ""))
        .hasPath(ROOT + "." + key);
  }

  /** Converts settings to today's names. If a key is set twice, the later value wins. */
  private static Config settings(Map<String, String> settings, RenamedKeys renamed) {
    Config set = ConfigFactory.empty();
    for (Map.Entry<String, String> e : settings.entrySet()) {
      String key =
          e.getKey().startsWith("akka.")
              ? e.getKey()
              : ROOT + "." + e.getKey().replaceFirst("^estafette\\.", "");
      set = renamed.written(value(key, e.getValue())).withFallback(set);
    }
    return set;
  }

  /**
   * Reads text that {@link #render} produced on another node, overridden by this node's settings.
   * Keys that concern only the other node are ignored, and so are keys that this release does not
   * know: the other node may run a newer one.
   *
   * @param unknown called with each key that this release does not know
   */
  public static RunConfig parse(
      String text, Map<String, String> settings, Consumer<String> unknown) {
    Config own =
        FormerDefaults.complete(
            Tuning.mergeChoices(HoconFile.parse(text, "the coordinator's configuration")));
    for (String key : NODE_LOCAL) {
      own = own.withoutPath(ROOT + "." + key);
    }
    ConfigObject given = section(own);
    if (given != null) {
      for (String key : UnknownKeyCheck.unknown(given, reference().getConfig(ROOT))) {
        own = own.withoutPath(ROOT + "." + key);
        unknown.accept(String.join(".", ConfigUtil.splitPath(key)));
      }
    }
    return of(override(own, settings));
  }

  /** Applies settings to a run's keys. The tokenizer in a model's folder moves with the model. */
  private static Config override(Config run, Map<String, String> settings) {
    Config set = settings(settings, RenamedKeys.ALL);
    String model = ROOT + ".model.init";
    String tokenizer = ROOT + ".data.tokenizer";
    if (set.hasPath(model)
        && run.hasPath(model)
        && run.hasPath(tokenizer)
        && run.getValue(tokenizer).equals(run.getValue(model))) {
      set = set.withFallback(set.getValue(model).atPath(tokenizer));
    }
    return set.withFallback(run);
  }

  /**
   * Returns the configuration with some values replaced.
   *
   * @throws ConfigException if a value is out of range
   */
  public static RunConfig with(RunConfig config, Map<String, String> settings) {
    return of(settings(settings, RenamedKeys.ALL).withFallback(config.source()));
  }

  /** The effective configuration as HOCON with comments. */
  public static String render(RunConfig config) {
    return render(config.source());
  }

  /**
   * Renders the keys that differ from the defaults, for a node that joins. All releases have the
   * same defaults, so that an older node meets an unknown key only where its value matters.
   */
  public static String renderForNodes(RunConfig config) {
    Config all = config.source();
    Config defaults = Reference.defaults(all).withFallback(reference());
    Config sent = all.hasPath("akka") ? all.withOnlyPath("akka") : ConfigFactory.empty();
    for (Map.Entry<String, ConfigValue> e : all.withOnlyPath(ROOT).entrySet()) {
      // An older release may not have the default of the chosen method, but the common one.
      if (!isValue(defaults, e)
          || !isValue(reference(), e)
          || FormerDefaults.mustBeSent(e.getKey(), all)) {
        sent = sent.withValue(e.getKey(), e.getValue());
      }
    }
    return render(RenamedKeys.ALL.forOlderReleases(Tuning.isolateChoices(sent)));
  }

  /** Whether a key, without {@code estafette.}, has the default of the methods chosen. */
  public static boolean isDefault(RunConfig config, String key) {
    Config all = config.source();
    Config defaults = Reference.defaults(all).withFallback(reference());
    String path = ROOT + "." + key;
    return all.getValue(path).unwrapped().equals(defaults.getValue(path).unwrapped());
  }

  private static boolean isValue(Config in, Map.Entry<String, ConfigValue> e) {
    return in.hasPath(e.getKey()) && in.getValue(e.getKey()).equals(e.getValue());
  }

  private static String render(Config source) {
    Config own = source.withOnlyPath(ROOT);
    // A resumed run keeps the Akka settings of its file.
    return (source.hasPath("akka") ? own.withFallback(source.withOnlyPath("akka")) : own)
        .root()
        .render(ConfigRenderOptions.defaults().setOriginComments(false).setJson(false));
  }

  private static Config resolve(Config config) {
    try {
      return config.resolve();
    } catch (com.typesafe.config.ConfigException e) {
      throw new ConfigException("the configuration is not valid HOCON: " + e.getMessage());
    }
  }

  private static Config value(String key, String text) {
    String origin = "--set " + key.replaceFirst("^estafette\\.", "");
    checkPath(key, origin + "=" + text);
    // Paths and other plain words with special characters are taken literally: HOCON would treat
    // "//" and "#" as the beginning of a comment and drop the rest.
    if (text.matches("[^\"{\\[].*(//|#).*")) {
      return ConfigValueFactory.fromAnyRef(text, origin).atPath(key);
    }
    try {
      Config parsed = ConfigFactory.parseString("v = " + text);
      if (parsed.root().size() == 1) {
        return parsed
            .getValue("v")
            .withOrigin(com.typesafe.config.ConfigOriginFactory.newSimple(origin))
            .atPath(key);
      }
    } catch (com.typesafe.config.ConfigException e) {
      // Not HOCON: taken as plain text below.
    }
    return ConfigValueFactory.fromAnyRef(text, origin).atPath(key);
  }

  private static void checkPath(String key, String given) {
    try {
      ConfigUtil.splitPath(key);
    } catch (com.typesafe.config.ConfigException e) {
      throw new ConfigException(
          given + " (expected --set key=value, the key's names joined by dots)");
    }
  }

  /** The {@code estafette} section; null if there is none. */
  private static @Nullable ConfigObject section(Config own) {
    ConfigValue value = own.root().get(ROOT);
    if (value == null || value instanceof ConfigObject) {
      return (ConfigObject) value;
    }
    throw new ConfigException(
        ROOT
            + " = "
            + value.render()
            + " ("
            + value.origin().description()
            + "): this key is a section, not a value");
  }

  private static RunConfig of(Config own) {
    Config reference = reference();
    ConfigObject given = section(own);
    if (given != null) {
      UnknownKeyCheck.check(given, reference.getConfig(ROOT));
    }
    Config released = resolve(own.withFallback(reference));
    Config tuned = Tuning.choose(given, released, own);
    Config chosen = resolve(tuned.withFallback(reference));
    Config all = resolve(tuned.withFallback(Reference.defaults(chosen)).withFallback(reference));
    Config plain = ShortForms.expand(all, "s");
    return new RunConfigParser(new SectionReader(plain.getConfig(ROOT))).parse(plain);
  }
}
