package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.setting.ConfigException;

/**
 * {@code estafette.security}.
 *
 * @param keys folder created by {@code estafette keys create}; empty until a run has made its own
 * @param open whether the cluster does without keys
 */
public record SecuritySection(String keys, boolean open) {
  private static final Option<String> FOLDER =
      Option.text(
          "security.keys",
          "",
          "Folder made by `estafette keys create` (docs/cluster.md). Empty: a run makes its own"
              + " keys, which its owner's nodes on that computer find.");

  private static final Option<Boolean> OPEN =
      Option.flag(
          "security.open",
          false,
          "No keys: anyone who reaches the ports can join the run, read its data and end it, and"
              + " nothing is encrypted. `--open`.");

  public static final Keys KEYS = new Keys().add(FOLDER, OPEN).scope("security", Scope.MACHINE);

  public static SecuritySection read(SectionReader v) {
    if (v.get(OPEN) && !v.get(FOLDER).isEmpty()) {
      throw new ConfigException(
          "--open with --keys (expected only one of them: an open cluster has no keys); to close a"
              + " run that was open, add --set security.open=false");
    }
    return new SecuritySection(v.get(FOLDER), v.get(OPEN));
  }

  /** Whether the user has left the keys to Estafette. */
  public boolean automatic() {
    return keys.isEmpty() && !open;
  }
}
