package org.estafette.training.config.setting;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Values by key, each with its {@link Source}. Immutable. An instance is either one layer, such as
 * the command line, or the complete settings of a {@code RunConfig}. Keys are without {@code
 * estafette.}.
 */
public final class Settings {
  public static final Settings NONE = new Settings(ConfigFactory.empty(), Map.of());

  public static final String ROOT = "estafette.";

  /** With the comments, and with Akka's section, whose sources nobody asks for. */
  private final Config tree;

  /** A key that only the tree has is a default. */
  private final Map<String, Setting> entries;

  private Settings(Config tree, Map<String, Setting> entries) {
    this.tree = tree;
    this.entries = entries;
  }

  /** All values of a tree, from one source. */
  public static Settings of(Config tree, Source source) {
    Map<String, Setting> entries = new TreeMap<>();
    if (source != Source.DEFAULT && tree.root().get("estafette") instanceof ConfigObject section) {
      forEachValue(
          "",
          section,
          (key, value) -> entries.put(key, new Setting(key, value, source, null, null)));
    }
    return new Settings(tree, entries);
  }

  /** The value of a key in a tree, also before references are resolved; null if it has none. */
  public static @Nullable ConfigValue find(Config tree, String key) {
    ConfigValue value = tree.root();
    for (String name : ConfigUtil.splitPath(ROOT + key)) {
      value = value instanceof ConfigObject section ? section.get(name) : null;
    }
    return value;
  }

  /** Unlike {@link Config#entrySet}, it includes nulls and unresolved references. */
  private static void forEachValue(
      String prefix, ConfigObject section, BiConsumer<String, ConfigValue> action) {
    for (String name : section.keySet()) {
      String key = prefix + ConfigUtil.joinPath(name);
      ConfigValue value = Objects.requireNonNull(section.get(name));
      if (value instanceof ConfigObject inner) {
        forEachValue(key + ".", inner, action);
      } else {
        action.accept(key, value);
      }
    }
  }

  /**
   * Adds the value of an option, such as {@code --lr}.
   *
   * @param value text, a number, a boolean, a path or a list of texts; null adds nothing
   */
  public Settings withOption(String option, String key, @Nullable Object value) {
    return value == null
        ? this
        : with(
            new Setting(
                key, ConfigValueFactory.fromAnyRef(plain(value), option), Source.USER, null, null));
  }

  /** Adds a value that follows from the model, the data or the machine. */
  public Settings withDerived(String key, Object value, String reason) {
    return withChosen(key, plain(value), new Reason(Reason.Kind.DERIVED, reason));
  }

  /** Adds a value that is neither recorded in the run's folder nor sent to nodes. */
  public Settings withTemporary(String key, Object value, String reason) {
    return withChosen(key, plain(value), new Reason(Reason.Kind.TEMPORARY, reason));
  }

  public Settings withChosen(String key, Object value, Reason reason) {
    String origin = (reason.isTuning() ? "chosen by tuning: " : "chosen: ") + reason.text();
    return with(
        new Setting(key, ConfigValueFactory.fromAnyRef(value, origin), Source.RULE, reason, null));
  }

  /** Gives a value the type that it has after it was written to a file and read again. */
  private static Object plain(Object value) {
    return switch (value) {
      case Number n when n.doubleValue() == n.intValue() -> n.intValue();
      case Path path -> path.toString();
      default -> value;
    };
  }

  /** Puts a setting over what its key has. */
  public Settings with(Setting setting) {
    Map<String, Setting> all = new TreeMap<>(entries);
    all.merge(setting.key(), setting, (earlier, later) -> later.over(earlier));
    return new Settings(tree.withValue(ROOT + setting.key(), setting.value()), all);
  }

  /** These settings, and the others where these have none. */
  public Settings over(Settings others) {
    Map<String, Setting> all = new TreeMap<>(entries);
    others.entries.forEach((key, earlier) -> all.merge(key, earlier, Setting::over));
    return new Settings(tree.withFallback(others.tree), all);
  }

  /** Without a key, or without a whole section. */
  public Settings without(String key) {
    Map<String, Setting> rest = new TreeMap<>(entries);
    in(key).forEach(setting -> rest.remove(setting.key()));
    return new Settings(tree.withoutPath(ROOT + key), rest);
  }

  /** Without the settings that fail the test. */
  public Settings filter(Predicate<Setting> kept) {
    Config rest = tree;
    Map<String, Setting> left = new TreeMap<>();
    for (Setting setting : entries.values()) {
      if (kept.test(setting)) {
        left.put(setting.key(), setting);
      } else {
        rest = rest.withoutPath(ROOT + setting.key());
      }
    }
    return new Settings(rest, left);
  }

  /** The same sources for another form of the values. A key only in {@code other} is a default. */
  public Settings withValues(Config other) {
    Map<String, Setting> all = new TreeMap<>();
    entries.forEach((key, setting) -> {
      switch (find(other, key)) {
        case null -> {}
        case ConfigObject section ->
            forEachValue(
                key + ".", section, (inner, value) -> all.put(inner, setting.with(inner, value)));
        case ConfigValue value -> all.put(key, setting.with(key, value));
      }
    });
    return new Settings(other, all);
  }

  /** Whether a source other than the defaults gives the key a value. */
  public boolean has(String key) {
    return entries.containsKey(key);
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** The setting of a key that has a value here. */
  public Setting get(String key) {
    Setting setting = entries.get(key);
    return setting != null
        ? setting
        : new Setting(key, tree.getValue(ROOT + key), Source.DEFAULT, null, null);
  }

  /** All settings but the defaults, sorted by key. */
  public Stream<Setting> all() {
    return entries.values().stream();
  }

  /** The same for one section, or one key. */
  public Stream<Setting> in(String section) {
    String prefix = section + ".";
    return all().filter(s -> s.key().equals(section) || s.key().startsWith(prefix));
  }

  /**
   * Who has given the key its value. A value stays the user's if a rule has only completed it, as
   * when a model's name gets its commit.
   */
  public Source givenBy(String key) {
    if (!has(key)) {
      return Source.DEFAULT;
    }
    Stream<Source> sources = get(key).history().map(Setting::source);
    return sources.filter(source -> source != Source.RULE).findFirst().orElse(Source.RULE);
  }

  /** Whether the user has set the key, in whatever way. */
  public boolean isSet(String key) {
    return givenBy(key) == Source.USER;
  }

  /** The sections {@code estafette} and {@code akka}. */
  public Config tree() {
    return tree;
  }

  /** Compares the values alone, so a run equals the one that is read back from its folder. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Settings that && tree.equals(that.tree);
  }

  @Override
  public int hashCode() {
    return tree.hashCode();
  }

  @Override
  public String toString() {
    return entries.values().toString();
  }
}
