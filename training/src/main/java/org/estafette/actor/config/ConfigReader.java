package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.method.Scope;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * Reads a run's configuration. The command line overrides the file, which overrides the reference.
 */
public final class ConfigReader {
  private static final String ROOT = "estafette";

  /** Begins the origin of a value from the command line. */
  private static final String TYPED = "--set ";

  /** The origin of a value that holds only for this start of a run. */
  private static final String UNRECORDED = "chosen by --invite";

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
    return of(ChangedRun.of(recorded(file), checked(settings(settings, RenamedKeys.ALL))));
  }

  private static Config recorded(Path file) {
    return checked(FormerDefaults.complete(HoconFile.parse(file, "configuration", "")));
  }

  /**
   * Reads the configuration of a run that is resumed with a file. The settings override the file,
   * which overrides the run's own configuration.
   *
   * @param settings as for {@link #read}
   */
  public static RunConfig resumed(Path recorded, Path file, Map<String, String> settings) {
    Config run = recorded(recorded);
    Config set = settings(settings, RenamedKeys.ALL);
    Config own = set.withFallback(FormerDefaults.in(run)).withFallback(file(file, RenamedKeys.ALL));
    return of(ChangedRun.withFile(run, checked(own)));
  }

  static RunConfig read(@Nullable Path file, Map<String, String> settings, RenamedKeys renamed) {
    Config own = file == null ? ConfigFactory.empty() : file(file, renamed);
    Config set = settings(settings, renamed);
    return of(
        set.withFallback(own), set, file == null ? Tuning.Source.SETTINGS : Tuning.Source.FILE);
  }

  private static Config file(Path file, RenamedKeys renamed) {
    Config own = HoconFile.parse(file, "configuration", "");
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
    return renamed.written(own, file);
  }

  /** Today's name of a key, without {@code estafette.}. */
  public static String currentName(String key) {
    return RenamedKeys.ALL.current(key.replaceFirst("^estafette\\.", ""));
  }

  /** A hint for each former key name that the user wrote. */
  static List<String> formerNames(RunConfig config) {
    return RenamedKeys.ALL.hints(config.source());
  }

  /** Adds the former names of keys, for HTTP clients written against an earlier release. */
  public static ConfigObject withFormerNames(ConfigObject config) {
    return RenamedKeys.ALL.withFormerNames(config.toConfig()).root();
  }

  /** The settings that tuning chose, each with its reason. */
  public static List<String> choices(RunConfig config) {
    return config.tuned() ? Tuning.reasons(config.source(), true) : List.of();
  }

  /** Those of the {@link #choices} that have given way to a setting of the user's. */
  public static List<String> unusualChoices(RunConfig config) {
    return config.tuned() ? Tuning.reasons(config.source(), false) : List.of();
  }

  /** What a user should know about how the configuration was read, a sentence each. */
  public static List<String> notes(RunConfig config) {
    return Stream.of(
            formerNames(config), Tuning.offers(config.source()), ChangedRun.notes(config.source()))
        .flatMap(List::stream)
        .toList();
  }

  /** Whether a value of a configuration was set on the command line. */
  public static boolean isTyped(ConfigValue value) {
    return value.origin().description().startsWith(TYPED);
  }

  /** Whether a value stands in for a key that a run's folder or its coordinator has left out. */
  public static boolean isFilledIn(ConfigValue value) {
    return FormerDefaults.isFilledIn(value);
  }

  /** The keys whose values tuning has chosen, relative to {@code estafette}. */
  public static Set<String> chosenKeys(RunConfig config) {
    Set<String> usual = Tuning.chosenKeys(config.source());
    return config.source().entrySet().stream()
        .filter(e -> usual.contains(e.getKey()) || Tuning.isChosen(e.getValue()))
        .map(e -> e.getKey().substring(ROOT.length() + 1))
        .collect(Collectors.toSet());
  }

  /** Whether tuning has just chosen the value of this key; never in a resumed run. */
  static boolean isChosen(RunConfig config, String key) {
    return Tuning.isChosen(config.source().getValue(ROOT + "." + key));
  }

  /** Whether a file gives this key a value, relative to {@code estafette}. */
  public static boolean sets(Path file, String key) {
    return RenamedKeys.ALL
        .current(HoconFile.parse(file, "configuration", ""))
        .hasPath(ROOT + "." + key);
  }

  /** What a file says, as HOCON that needs no other file and no environment variable. */
  public static String standalone(Path file) {
    return render(file(file, RenamedKeys.ALL));
  }

  /** Whether two files give the same values to the same keys. */
  public static boolean sameSettings(Path one, Path other) {
    return file(one, RenamedKeys.ALL).equals(file(other, RenamedKeys.ALL));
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
   * Reads text that {@link #renderForNodes} produced on another node, as plain data. The keys'
   * {@linkplain Scope scopes} decide what is taken from it, and what from this node's settings.
   * Keys that this release does not know are ignored: the other node may run a newer one.
   *
   * @param unknown called with each key that this release does not know
   */
  public static RunConfig parse(
      String text, Map<String, String> settings, Consumer<String> unknown) {
    return parse(text, settings, unknown, _ -> {});
  }

  /**
   * @param cautions called with a sentence for each setting that is not used as it was given
   */
  public static RunConfig parse(
      String text,
      Map<String, String> settings,
      Consumer<String> unknown,
      Consumer<Notice> cautions) {
    Config sent = fromCoordinator(text, unknown);
    Config typed = checked(settings(settings, RenamedKeys.ALL));
    Config methods = typed.withFallback(sent);
    Config run = NodeSettings.withoutMachine(NodeSettings.underOwnNames(sent, methods));
    Config own = NodeSettings.allowed(run, NodeSettings.underOwnNames(typed, methods), cautions);
    return of(ChangedRun.of(run, own));
  }

  /**
   * For a node whose data has turned out to be the run's: it must be read as the run reads it.
   *
   * @param config what {@link #parse} made of the text
   * @param implied keys that the user has not given, and so gets no caution about
   */
  public static RunConfig withRunsData(
      RunConfig config, String text, Set<String> implied, Consumer<Notice> cautions) {
    Config run = fromCoordinator(text, _ -> {});
    return RunConfig.read(NodeSettings.forRunsData(run, config.source(), implied, cautions));
  }

  private static Config fromCoordinator(String text, Consumer<String> unknown) {
    Config sent = HoconFile.plain(text, "the coordinator's configuration");
    Config run = FormerDefaults.complete(Tuning.mergeChoices(sent)).withOnlyPath(ROOT);
    ConfigObject given = section(run);
    if (given != null) {
      for (String key : UnknownKeyCheck.unknown(given, reference().getConfig(ROOT))) {
        run = run.withoutPath(ROOT + "." + key);
        unknown.accept(VisibleText.of(String.join(".", ConfigUtil.splitPath(key))));
      }
    }
    return NodeSettings.underOwnNames(checked(run), run);
  }

  /** As {@link #recorded(Path, Map)} without settings, for what the file held. */
  public static RunConfig recorded(String text) {
    return of(FormerDefaults.complete(HoconFile.parse(text, "the run's configuration")));
  }

  /**
   * Returns the configuration with some values replaced.
   *
   * @throws ConfigException if a value is out of range
   */
  public static RunConfig with(RunConfig config, Map<String, String> settings) {
    return of(settings(settings, RenamedKeys.ALL).withFallback(config.source()));
  }

  /**
   * Returns the configuration with text in place of some defaults, for this start of the run only:
   * what is rendered has the defaults.
   */
  public static RunConfig withUnrecorded(RunConfig config, Map<String, String> texts) {
    Config all = config.source();
    for (Map.Entry<String, String> e : texts.entrySet()) {
      all =
          all.withValue(
              ROOT + "." + e.getKey(), ConfigValueFactory.fromAnyRef(e.getValue(), UNRECORDED));
    }
    return RunConfig.read(all);
  }

  /**
   * As {@link #withUnrecorded}, for a key that the user may have set: what is rendered keeps the
   * text that it has now.
   */
  public static RunConfig narrowed(RunConfig config, String key, String text) {
    String path = ROOT + "." + key;
    ConfigValue now = config.source().getValue(path);
    ConfigOrigin origin =
        now.origin().description().equals(UNRECORDED)
            ? now.origin()
            : ConfigOriginFactory.newSimple(UNRECORDED)
                .withComments(List.of(config.source().getString(path)));
    return RunConfig.read(
        config.source().withValue(path, ConfigValueFactory.fromAnyRef(text).withOrigin(origin)));
  }

  private static Config withoutUnrecorded(Config source) {
    Config all = source;
    for (Map.Entry<String, ConfigValue> e : source.entrySet()) {
      if (e.getValue().origin().description().equals(UNRECORDED)) {
        ConfigValue usual = reference().getValue(e.getKey());
        List<String> former = e.getValue().origin().comments();
        all =
            all.withValue(
                e.getKey(),
                former.isEmpty()
                    ? usual
                    : ConfigValueFactory.fromAnyRef(former.getFirst()).withOrigin(usual.origin()));
      }
    }
    return all;
  }

  /** The effective configuration as HOCON with comments. */
  public static String render(RunConfig config) {
    return render(withoutUnrecorded(config.source()));
  }

  /**
   * Renders the keys that differ from the defaults, for a node that joins. All releases have the
   * same defaults, so that an older node meets an unknown key only where its value matters.
   */
  public static String renderForNodes(RunConfig config) {
    Config all = withoutUnrecorded(config.source());
    Config defaults = Reference.defaults(all).withFallback(reference());
    Config sent = ConfigFactory.empty();
    for (Map.Entry<String, ConfigValue> e : all.withOnlyPath(ROOT).entrySet()) {
      // An older release may not have the default of the chosen method, but the common one.
      if (!isValue(defaults, e)
          || !isValue(reference(), e)
          || FormerDefaults.mustBeSent(e.getKey(), all)) {
        sent = sent.withValue(e.getKey(), e.getValue());
      }
    }
    sent = NodeSettings.withoutMachine(sent);
    if (config.network().gateway().machines()) {
      // Nodes plan by whether others can join, and earlier releases know only this key for it.
      sent = sent.withValue(ROOT + ".gateway.enabled", ConfigValueFactory.fromAnyRef(true));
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

  /** Whether a key, or every key of a section, has its default or the value that tuning chose. */
  public static boolean isUntouched(RunConfig config, String section) {
    return unlessChosen(config, section, ConfigReader::isValue);
  }

  /** As {@link #isUntouched}, but false also if the user has set a key to its default. */
  public static boolean isUnset(RunConfig config, String section) {
    return unlessChosen(
        config,
        section,
        (defaults, e) ->
            isValue(defaults, e)
                && defaults.getValue(e.getKey()).origin().equals(e.getValue().origin()));
  }

  private static boolean unlessChosen(
      RunConfig config,
      String section,
      BiPredicate<Config, Map.Entry<String, ConfigValue>> isDefault) {
    Config all = config.source();
    Config defaults = Reference.defaults(all).withFallback(reference());
    List<String> changed =
        all.withOnlyPath(ROOT + "." + section).entrySet().stream()
            .filter(e -> !isDefault.test(defaults, e))
            .map(e -> e.getKey().substring(ROOT.length() + 1))
            .toList();
    // Tuning takes some milliseconds to say what it would choose.
    return changed.isEmpty() || chosenKeys(config).containsAll(changed);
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
    String origin = TYPED + key.replaceFirst("^estafette\\.", "");
    checkKeySyntax(key, origin + "=" + text);
    // Paths and other plain words with special characters are taken literally: HOCON would treat
    // "//" and "#" as the beginning of a comment and drop the rest.
    if (text.matches("[^\"{\\[].*(//|#).*")) {
      return ConfigValueFactory.fromAnyRef(text, origin).atPath(key);
    }
    try {
      Config parsed = ConfigFactory.parseString("v = " + text);
      if (parsed.root().size() == 1) {
        return parsed.getValue("v").withOrigin(ConfigOriginFactory.newSimple(origin)).atPath(key);
      }
    } catch (com.typesafe.config.ConfigException e) {
      // Not HOCON: taken as plain text below.
    }
    return ConfigValueFactory.fromAnyRef(text, origin).atPath(key);
  }

  private static void checkKeySyntax(String key, String given) {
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

  /** Checks the keys, and resolves references to other keys and to defaults. */
  private static Config checked(Config own) {
    ConfigObject given = section(own);
    if (given != null) {
      UnknownKeyCheck.check(given, reference().getConfig(ROOT));
    }
    if (own.isResolved()) {
      return own;
    }
    Config all = resolve(own.withFallback(reference()));
    for (Map.Entry<String, ConfigValue> e : reference().entrySet()) {
      if (Reference.isOwn(all, e.getKey())) {
        all = all.withoutPath(e.getKey());
      }
    }
    return all;
  }

  /** The configuration of a run that has begun. */
  private static RunConfig of(Config own) {
    return of(own, ConfigFactory.empty(), Tuning.Source.RUN);
  }

  private static RunConfig of(Config written, Config typed, Tuning.Source source) {
    Config resolved = checked(written);
    Config own = NodeSettings.underOwnNames(resolved, resolved);
    Config chosen =
        Tuning.choose(own.withFallback(reference()), typed.isResolved() ? typed : own, source);
    Config tuned = chosen.withFallback(own);
    Config defaults = Reference.defaults(tuned.withFallback(reference())).withFallback(reference());
    Config plain = ShortForms.expand(tuned.withFallback(defaults), "s");
    return RunConfig.read(plain);
  }
}
