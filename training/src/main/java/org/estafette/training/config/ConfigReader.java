package org.estafette.training.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.training.config.reference.ChosenMethods;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.reference.UnknownKeyCheck;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.HoconFile;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;
import org.estafette.training.migration.FolderFormat;
import org.jspecify.annotations.Nullable;

/**
 * Parses the sources of settings: files, {@code --set}, and what a coordinator sends. The methods
 * that return a configuration are short for a {@link Request} that needs no facts.
 */
public final class ConfigReader {
  /** The block of a file that makes it an experiment. */
  public static final String EXPERIMENT = "experiment";

  private static final String ROOT = "estafette";

  private ConfigReader() {}

  /** The reference configuration: every key with its default. */
  public static Config reference() {
    return Reference.CONFIG;
  }

  /**
   * Parses the pairs of {@code --set}. If a key is set twice, the later value wins.
   *
   * @param pairs keys relative to {@code estafette}, with their values in HOCON
   */
  public static Settings set(Map<String, String> pairs) {
    Settings all = Settings.NONE;
    for (Map.Entry<String, String> e : pairs.entrySet()) {
      String key = e.getKey().startsWith("akka.") ? e.getKey() : ROOT + "." + shortName(e.getKey());
      all = Settings.of(value(key, e.getValue()), Source.USER).over(all);
    }
    if (all.has(DataSection.READING)) {
      throw new ConfigException(
          DataSection.READING
              + " is set (expected no value): a run keeps the held-out data that it began with;"
              + " leave the key out");
    }
    return all;
  }

  /**
   * The configuration of a new run.
   *
   * @param file HOCON with an {@code estafette} section; null for the defaults
   * @param pairs as for {@link #set}
   * @throws ConfigException if a key is unknown or a value is out of range
   */
  public static RunConfig read(@Nullable Path file, Map<String, String> pairs) {
    return Request.of(file, set(pairs)).resolve();
  }

  /** The configuration in a run's folder. */
  public static RunConfig recorded(Path file) {
    return recorded(file, Settings.NONE);
  }

  /** The same with some settings over it. */
  public static RunConfig recorded(Path file, Settings own) {
    return Request.of(own).resuming(file).resolve();
  }

  static Settings begun(Path file) {
    Config stored = FolderFormat.settings(HoconFile.parse(file, "configuration", ""), file);
    return Resolver.checked(Settings.of(stored, Source.BEGUN_RUN));
  }

  /**
   * Parses a user's file, which is HOCON with an {@code estafette} section. A copy of a run's
   * config.conf lists every key, so its values count as that run's and not as the user's.
   */
  public static Settings file(Path file) {
    Config written = HoconFile.parse(file, "configuration", "");
    if (written.hasPath(EXPERIMENT)) {
      throw new ConfigException(
          file
              + " is an experiment (expected the configuration of one run); run it with `estafette"
              + " sweep`");
    }
    return file(written, file);
  }

  /** The same for what all runs of an experiment share. */
  public static Settings shared(Path file) {
    return file(HoconFile.parse(file, "configuration", "").withoutPath(EXPERIMENT), file);
  }

  private static Settings file(Config written, Path file) {
    boolean ofRun = FolderFormat.isOfRun(written);
    Config own = ofRun ? FolderFormat.settings(written, file) : written;
    for (String top : own.root().keySet()) {
      if (!top.equals(ROOT) && !top.equals("akka")) {
        throw ConfigException.formatted(
            "unknown key %s (%s); a run's keys belong in the section 'estafette { … }'",
            top, own.root().get(top).origin().description());
      }
    }
    Settings all = Settings.of(own, ofRun ? Source.BEGUN_RUN : Source.USER);
    // The file may be a copy of a run's, whose way of reading must not pass to another run.
    return all.has(DataSection.READING) ? all.without(DataSection.READING) : all;
  }

  /** A key's name without {@code estafette.}. */
  public static String shortName(String key) {
    return key.replaceFirst("^estafette\\.", "");
  }

  /**
   * Reads text that {@link ConfigWriter#renderForNodes} produced on another node, as plain data.
   *
   * @throws ConfigException if it has a key that this node does not know
   */
  public static Settings sent(String text) {
    Config sent = HoconFile.plain(text, "the coordinator's configuration");
    Settings all = Settings.of(sent.withOnlyPath(ROOT), Source.COORDINATOR);
    UnknownKeyCheck.check(
        all.tree(),
        (_, _) ->
            "the coordinator has a method that this node lacks, so give every machine the same"
                + " ESTAFETTE_CLASSPATH");
    return ChosenMethods.underOwnNames(Resolver.checked(all), all.tree());
  }

  /** The configuration of a node that joins, without a word on what it ignores. */
  public static RunConfig joined(String text, Settings own) {
    return NodeSettings.resolve(sent(text), own, _ -> {});
  }

  private static Config value(String key, String text) {
    String origin = "--set " + shortName(key);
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
}
