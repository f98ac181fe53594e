package org.estafette.training.config.faultplan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The fault plans that are shipped with the product, in {@code conf/faults}. */
public final class BundledFaultPlans {
  private static final String ENDING = ".conf";

  private BundledFaultPlans() {}

  private static Path folder() {
    return Path.of(System.getProperty("estafette.home", "."), "conf", "faults");
  }

  /** Their names, sorted; empty if the folder is missing. */
  public static List<String> names() {
    try (Stream<Path> files = Files.list(folder())) {
      return files
          .map(f -> f.getFileName().toString())
          .filter(n -> n.endsWith(ENDING))
          .map(n -> n.substring(0, n.length() - ENDING.length()))
          .sorted()
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  /** The file of the plan with that name; empty for anything else, such as a path. */
  public static Optional<Path> find(String name) {
    return names().contains(name)
        ? Optional.of(folder().resolve(name + ENDING).toAbsolutePath().normalize())
        : Optional.empty();
  }
}
