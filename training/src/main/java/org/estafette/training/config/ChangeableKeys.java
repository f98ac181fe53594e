package org.estafette.training.config;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.training.config.reference.UnknownKeyCheck;
import org.estafette.training.config.setting.ConfigException;

/** The keys that can be changed during a run; docs/management.md says when each takes effect. */
public final class ChangeableKeys {
  private static final Set<String> KEYS =
      new TreeSet<>(
          List.of(
              "checkpoint.every",
              "checkpoint.keep",
              "checkpoint.older",
              "evaluation.batches",
              "evaluation.every",
              "evaluation.sample",
              "tokens"));

  private ChangeableKeys() {}

  /** The keys as text, for messages. */
  public static String list() {
    return String.join(", ", KEYS);
  }

  /**
   * Returns the key relative to {@code estafette}.
   *
   * @throws ConfigException if it cannot be changed; names the nearest key that can
   */
  public static String check(String key) {
    String path = ConfigReader.shortName(key);
    if (KEYS.contains(path)) {
      return path;
    }
    // The pattern comes first, because hasPathOrNull throws for text that is not a path.
    boolean known =
        path.matches("[\\w-]+(\\.[\\w-]+)*")
            && ConfigReader.reference().hasPathOrNull("estafette." + path);
    throw ConfigException.formatted(
        "%s; the closest key that can be changed is %s (expected one of %s)",
        known ? "key " + path + " cannot be changed during a run" : "unknown key " + path,
        UnknownKeyCheck.nearest(path, KEYS),
        list());
  }
}
