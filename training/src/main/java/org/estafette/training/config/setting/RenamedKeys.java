package org.estafette.training.config.setting;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keys that an earlier release knew by another name. The former name still works wherever a key can
 * be given. Nodes of older releases know only the former name, so that one is sent.
 */
public final class RenamedKeys {
  /**
   * Former names with today's, both without {@code estafette.}. Renaming a section renames all keys
   * in it.
   */
  public static final RenamedKeys ALL =
      new RenamedKeys(
          Map.of(
              "model.gpt.context",
              "model.context",
              "workers.patience",
              "workers.timeout",
              "relay.patience",
              "relay.timeout",
              "gossip.patience",
              "gossip.timeout",
              "cluster.patience",
              "cluster.timeout",
              "simulation.regions.pushes",
              "regions.pushes",
              "simulation.regions.merge",
              "regions.merge",
              "simulation.regions.rate",
              "regions.rate",
              "simulation.regions.momentum",
              "regions.momentum"));

  private static final String ROOT = "estafette.";
  private static final String FORMERLY = ", with the former name ";

  private final Map<String, String> names;

  /**
   * @param names former names with today's
   */
  RenamedKeys(Map<String, String> names) {
    this.names = new TreeMap<>(names);
  }

  /** Today's name of a key. */
  public String current(String key) {
    for (Map.Entry<String, String> e : names.entrySet()) {
      if (key.equals(e.getKey()) || key.startsWith(e.getKey() + ".")) {
        return e.getValue() + key.substring(e.getKey().length());
      }
    }
    return key;
  }

  /** A configuration with today's names. If a key is given under both, today's name wins. */
  public Config current(Config given) {
    return current(given, false);
  }

  /** The same for a user's settings; marks former names for {@link #hints}. */
  public Config written(Config given) {
    return current(given, true);
  }

  /**
   * The same for a user's file. Today's name in an included file yields to the former name: files
   * written for an earlier release include the shipped ones, at any depth, and override them.
   */
  public Config written(Config given, Path file) {
    Config own = given;
    for (Map.Entry<String, String> e : names.entrySet()) {
      ConfigValue former = find(own, e.getKey());
      ConfigValue now = find(own, e.getValue());
      if (former != null && now != null && isIncluded(now, file)) {
        own = own.withValue(ROOT + e.getValue(), former.withFallback(now));
      }
    }
    return written(own);
  }

  private static boolean isIncluded(ConfigValue value, Path file) {
    String origin = value.origin().filename();
    return origin != null && !Path.of(origin).equals(file);
  }

  /** A hint for each former name that the user wrote. */
  public List<String> hints(Config all) {
    List<String> hints = new ArrayList<>();
    names.forEach((former, now) -> {
      ConfigValue value = find(all, now);
      if (value != null && value.origin().description().endsWith(FORMERLY + former)) {
        hints.add(former + " was renamed to " + now + "; the old name still works");
      }
    });
    return hints;
  }

  private Config current(Config given, boolean written) {
    Config all = given;
    for (Map.Entry<String, String> e : names.entrySet()) {
      ConfigValue value = find(all, e.getKey());
      if (value != null) {
        if (written) {
          value =
              value.withOrigin(
                  ConfigOriginFactory.newSimple(
                      value.origin().description() + FORMERLY + e.getKey()));
        }
        ConfigValue now = find(all, e.getValue());
        all =
            all.withoutPath(ROOT + e.getKey())
                .withValue(ROOT + e.getValue(), now == null ? value : now.withFallback(value));
      }
    }
    return all;
  }

  /** A configuration that all releases understand: with the former names only. */
  public Config forOlderReleases(Config all) {
    Config former = withFormerNames(all);
    for (String now : names.values()) {
      former = former.withoutPath(ROOT + now);
    }
    return former;
  }

  /** A configuration in which renamed keys have both names. */
  public Config withFormerNames(Config all) {
    Config both = all;
    for (Map.Entry<String, String> e : names.entrySet()) {
      ConfigValue value = find(all, e.getValue());
      if (value != null) {
        List<String> note = List.of("Former name of " + e.getValue() + ".");
        both =
            both.withValue(ROOT + e.getKey(), value.withOrigin(value.origin().withComments(note)));
      }
    }
    return both;
  }

  /** Also works before references are resolved; null if the key is missing. */
  public static @Nullable ConfigValue find(Config all, String key) {
    ConfigValue value = all.root();
    List<String> path = ConfigUtil.splitPath(ROOT + key);
    for (String name : path) {
      value = value instanceof ConfigObject section ? section.get(name) : null;
    }
    return value;
  }
}
