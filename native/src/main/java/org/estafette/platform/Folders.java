package org.estafette.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists folders in no particular order, and leaves nothing to close. */
public final class Folders {
  private Folders() {}

  /** The entries of a folder that must exist. */
  public static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  /** The entries of a folder; none if there is no such folder. */
  public static List<Path> listIfExists(Path folder) throws IOException {
    return Files.isDirectory(folder) ? list(folder) : List.of();
  }

  /** The path and all below it, each folder before its entries. */
  public static List<Path> walk(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.toList();
    }
  }
}
