package org.estafette.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The recorded API of the releases. */
final class Releases {
  static final Path ROOT = Path.of(System.getProperty("estafette.root", ".."));

  private Releases() {}

  /** The types of each list, by a name such as {@code d8cf15c/api.list}. */
  static Map<String, List<ApiType>> lists() throws IOException {
    Map<String, List<ApiType>> lists = new TreeMap<>();
    for (MavenModule module : MavenModule.values()) {
      Path folder = ROOT.resolve(module.folder()).resolve("src/test/resources/released");
      if (Files.isDirectory(folder)) {
        try (Stream<Path> files = Files.walk(folder, 2)) {
          for (Path file : files.filter(f -> f.toString().endsWith("api.list")).toList()) {
            lists.put(
                file.getParent().getFileName() + "/" + file.getFileName(),
                ApiType.read(Files.readAllLines(file)));
          }
        }
      }
    }
    return lists;
  }
}
