package org.estafette.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The repository's files, for rules about what the text of code and manual names. */
final class Sources {
  static final Path ROOT = Path.of(System.getProperty("estafette.root", ".."));

  private static final Pattern PUBLIC_TYPE = Pattern.compile("(?m)^public ");

  private Sources() {}

  /** The public top-level types of all modules, by name, each with its source. */
  static Map<String, String> publicTypes() {
    Map<String, String> types = new LinkedHashMap<>();
    for (MavenModule module : MavenModule.values()) {
      Path folder = ROOT.resolve(module.folder()).resolve("src/main/java");
      for (Path file : files(folder, ".*\\.java")) {
        String text = read(file);
        if (PUBLIC_TYPE.matcher(text).find()) {
          String name = folder.relativize(file).toString().replaceFirst("\\.java$", "");
          types.put(name.replaceAll("[/\\\\]", "."), text);
        }
      }
    }
    return types;
  }

  /** The files below a folder whose names match; none if there is no such folder. */
  static List<Path> files(Path folder, String names) {
    if (!Files.exists(folder)) {
      return List.of();
    }
    Pattern wanted = Pattern.compile(names);
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(f -> wanted.matcher(f.getFileName().toString()).matches())
          .filter(Files::isRegularFile)
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads any file, whatever its encoding: only names in ASCII are looked for. */
  static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
