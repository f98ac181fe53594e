package org.estafette.architecture;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The recorded API of the releases. */
final class Releases {
  private Releases() {}

  /** The types of each list, by a name such as {@code d8cf15c/api.list}. */
  static Map<String, List<ApiType>> lists() {
    Map<String, List<ApiType>> lists = new TreeMap<>();
    for (MavenModule module : MavenModule.values()) {
      Path folder = Sources.ROOT.resolve(module.folder()).resolve("src/test/resources/released");
      for (Path file : Sources.files(folder, ".*api\\.list")) {
        lists.put(
            file.getParent().getFileName() + "/" + file.getFileName(),
            ApiType.read(Sources.read(file).lines().toList()));
      }
    }
    return lists;
  }
}
