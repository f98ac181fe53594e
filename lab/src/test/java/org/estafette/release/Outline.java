package org.estafette.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The text form of the recorded outputs: headings, each with indented lines below it. */
final class Outline {
  private static final String INDENT = "  ";

  private Outline() {}

  static List<String> lines(Map<String, Set<String>> sections) {
    List<String> lines = new ArrayList<>();
    sections.forEach((heading, items) -> {
      lines.add(heading);
      items.forEach(item -> lines.add(INDENT + item));
    });
    return lines;
  }

  static Map<String, Set<String>> read(Path file) throws IOException {
    Map<String, Set<String>> sections = new LinkedHashMap<>();
    Set<String> items = new TreeSet<>();
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(INDENT)) {
        items.add(line.strip());
      } else {
        items = sections.computeIfAbsent(line, _ -> new TreeSet<>());
      }
    }
    return sections;
  }
}
