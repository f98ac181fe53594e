package org.estafette.training.config;

import java.nio.file.Path;

/** What the released commits wrote and shipped, for the tests of every module. */
public final class Releases {
  /** Has a folder for each commit, and a README that says what is in them. */
  public static final Path FOLDER =
      Path.of(System.getProperty("estafette.root", ".."), "actors/src/test/resources/released")
          .toAbsolutePath()
          .normalize();

  private Releases() {}
}
