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
    boolean known = ConfigReader.reference().hasPathOrNull("estafette." + safe(path));
    throw new ConfigException(
        (known ? "key " : "unknown key ")
            + path
            + (known ? " cannot be changed during a run" : "")
            + "; the closest key that can be changed is "
            + UnknownKeyCheck.nearest(path, KEYS)
            + " (expected one of "
            + list()
            + ")");
  }

  /** Text that is not a valid path is replaced by one that matches no key. */
  private static String safe(String path) {
    return path.matches("[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*") ? path : "-";
  }
}
