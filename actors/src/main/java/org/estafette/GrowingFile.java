package org.estafette;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Follows a file to which other processes add lines. */
final class GrowingFile {
  private final Path file;
  private long position;

  /** Begins after the last complete line, if the file exists. */
  GrowingFile(Path file) throws IOException {
    this.file = file;
    newLines();
  }

  /** The lines that have become complete since the last call. */
  List<String> newLines() throws IOException {
    if (file.toFile().length() <= position) {
      return List.of();
    }
    try (var in = Files.newInputStream(file)) {
      in.skipNBytes(position);
      byte[] bytes = in.readAllBytes();
      int end = bytes.length;
      while (end > 0 && bytes[end - 1] != '\n') {
        end--;
      }
      position += end;
      return new String(bytes, 0, end, StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank())
          .toList();
    }
  }
}
