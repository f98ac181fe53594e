package org.estafette.training.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What the released commits wrote and shipped, for the tests of every module. */
public final class Releases {
  /** Has a folder for each commit, and a README that says what is in them. */
  public static final Path FOLDER =
      Path.of(System.getProperty("estafette.root", ".."), "actors/src/test/resources/released")
          .toAbsolutePath()
          .normalize();

  private Releases() {}

  /** The file or folder of that name in each release's folder. */
  public static List<Path> files(String name) throws IOException {
    try (Stream<Path> all = Files.list(FOLDER)) {
      return all.filter(Files::isDirectory).sorted().map(release -> release.resolve(name)).toList();
    }
  }
}
