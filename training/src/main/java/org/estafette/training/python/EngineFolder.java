package org.estafette.training.python;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.cache.Cache;
import org.estafette.platform.Tools;

/** An entry of the cache with an environment that we have installed, or have begun to. */
record EngineFolder(Path path) {
  /** Those that are complete, the latest first. Other releases may have installed them. */
  static List<EngineFolder> complete(Cache cache) {
    try (Stream<Path> all = Files.list(cache.engines())) {
      return all.map(EngineFolder::new)
          .filter(EngineFolder::isComplete)
          .sorted(Comparator.comparingLong(folder -> -folder.mark().toFile().lastModified()))
          .toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  /** It is written last, and removed first. */
  Path mark() {
    return path.resolve("complete");
  }

  boolean isComplete() {
    return Files.isRegularFile(mark());
  }

  Path environment() {
    return path.resolve("venv");
  }

  /** Has uv, the lock and the log. */
  Path setup() {
    return path.resolve("setup");
  }

  /** The cache of uv, until the environment is complete. */
  Path downloads() {
    return path.resolve("downloads");
  }

  Interpreter probe(Tools tools) {
    return Interpreter.probe(tools, tools.pythonIn(environment()), "installed by Estafette");
  }
}
