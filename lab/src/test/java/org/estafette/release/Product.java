package org.estafette.release;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import picocli.CommandLine;

/**
 * The Estafette on the class path, which may be any release. Its classes are found by the end of
 * their names, because they move between packages.
 */
final class Product {
  private static final List<String> CLASS_FILES =
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
          .flatMap(entry -> filesIn(Path.of(entry)).stream())
          .map(file -> file.replaceAll("[/\\\\]", "."))
          .toList();

  private Product() {}

  private static List<String> filesIn(Path entry) {
    try {
      if (Files.isDirectory(entry.resolve("org/estafette"))) {
        try (Stream<Path> files = Files.walk(entry.resolve("org/estafette"))) {
          return files.map(file -> entry.relativize(file).toString()).toList();
        }
      }
      if (entry.toFile().getName().matches("estafette-.*\\.jar")) {
        try (ZipFile jar = new ZipFile(entry.toFile())) {
          return jar.stream().map(ZipEntry::getName).toList();
        }
      }
      return List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The class whose name ends like {@code cli.Main}, if this release has it. */
  static Optional<Class<?>> find(String name) throws ClassNotFoundException {
    for (String file : CLASS_FILES) {
      if (file.endsWith("." + name + ".class")) {
        Class<?> type = Class.forName(file.substring(0, file.lastIndexOf('.')));
        // A class that has moved may have left an alias.
        if (!type.isAnnotationPresent(Deprecated.class)) {
          return Optional.of(type);
        }
      }
    }
    return Optional.empty();
  }

  static Class<?> type(String name) throws ClassNotFoundException {
    return find(name).orElseThrow(() -> new ClassNotFoundException(name));
  }

  static CommandLine commandLine() throws ReflectiveOperationException {
    return (CommandLine) type("cli.Main").getMethod("commandLine").invoke(null);
  }

  /** Every key with its default. */
  static Config reference() throws ReflectiveOperationException {
    return (Config) type("ConfigReader").getMethod("reference").invoke(null);
  }

  /** A line for each exit status, such as {@code USAGE 2}. */
  static List<String> exitStatuses() throws ReflectiveOperationException {
    List<String> lines = new ArrayList<>();
    Field code = field("ExitStatus", "code");
    for (Object status : type("ExitStatus").getEnumConstants()) {
      lines.add(status + " " + code.get(status));
    }
    return lines;
  }

  static ObjectMapper mapper(String owner, String name) throws ReflectiveOperationException {
    return (ObjectMapper) field(owner, name).get(null);
  }

  private static Field field(String owner, String name) throws ReflectiveOperationException {
    Field field = type(owner).getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
