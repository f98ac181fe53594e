package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.security}.
 *
 * @param keys folder created by {@code estafette keys create}; empty for none
 */
public record SecuritySection(String keys) {
  private static final Option<String> FOLDER =
      Option.text(
          "security.keys",
          "",
          "Folder made by `estafette keys create` (docs/cluster.md). Empty: no keys.");

  public static final Keys KEYS = new Keys().add(FOLDER).scope("security", Scope.MACHINE);

  public static SecuritySection read(SectionReader v) {
    return new SecuritySection(v.get(FOLDER));
  }
}
