package org.estafette.training.config;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;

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

  static final Keys KEYS = new Keys().add(FOLDER).scope("security", Scope.MACHINE);

  static SecuritySection read(SectionReader v) {
    return new SecuritySection(v.get(FOLDER));
  }
}
