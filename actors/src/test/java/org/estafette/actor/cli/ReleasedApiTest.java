package org.estafette.actor.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Classes that users have compiled against commit d8cf15c still link. */
final class ReleasedApiTest {
  private static final Path RELEASED =
      Path.of("src/test/resources/released/d8cf15c/public-api.list");

  private static final String REMEDY =
      "Classes of users name what is missing. Keep it under its released name next to the new one:"
          + " marked @Deprecated, with a sentence of Javadoc that leads to the new one, and doing"
          + " nothing but call it.";

  @Test
  void everythingThatUsersCanNameShouldStillBeThere() throws Exception {
    List<String> missing = new ArrayList<>();
    Class<?> type = null;
    Set<String> members = Set.of();
    for (String line : Files.readAllLines(RELEASED)) {
      if (!line.startsWith("  ")) {
        type = type(line, missing);
        members = type == null ? Set.of() : lines(type);
      } else if (type != null && !members.contains(plain(line))) {
        missing.add(type.getName() + ": " + plain(line));
      }
    }
    assertThat(missing).as(REMEDY).isEmpty();
  }

  /** The type of a line; null where it is gone. */
  private static Class<?> type(String line, List<String> missing) throws ClassNotFoundException {
    String[] parts = line.split(" : ");
    String name = parts[0].substring(parts[0].lastIndexOf(' ') + 1);
    Class<?> type;
    try {
      type = PublicApi.find(name);
    } catch (ClassNotFoundException e) {
      missing.add(line);
      return null;
    }
    String kind = PublicApi.head(type).split(" : ")[0];
    if (!kind.equals(parts[0]) && !kind.equals("open " + parts[0])) {
      missing.add(parts[0] + " (now: " + kind + ")");
    }
    for (String above : parts.length == 1 ? new String[0] : parts[1].split(", ")) {
      if (!PublicApi.find(above).isAssignableFrom(type)) {
        missing.add(name + " as " + above);
      }
    }
    return type;
  }

  private static Set<String> lines(Class<?> type) {
    return PublicApi.members(type).stream()
        .map(m -> plain(PublicApi.line(type, m)))
        .collect(Collectors.toSet());
  }

  /** A method that was abstract may have a body now. */
  private static String plain(String line) {
    return line.strip().replaceFirst("^abstract ", "");
  }

  @Test
  void interfacesThatUsersImplementShouldGainNoAbstractMethods() throws Exception {
    List<String> asked = new ArrayList<>();
    for (String name : PublicApi.IMPLEMENTED) {
      Set<String> released = released(name);
      Class<?> type = PublicApi.find(name);
      PublicApi.members(type).stream()
          .map(m -> PublicApi.line(type, m))
          .filter(l -> l.startsWith("abstract ") && !released.contains(l))
          .forEach(l -> asked.add(name + ": " + l));
    }
    assertThat(asked)
        .as("Users implement these types. Give new methods a default implementation.")
        .isEmpty();
  }

  private static Set<String> released(String name) throws IOException {
    List<String> lines = Files.readAllLines(RELEASED);
    int at = 0;
    while (!lines.get(at).split(" : ")[0].endsWith(" " + name)) {
      at++;
    }
    return lines.stream()
        .skip(at + 1)
        .takeWhile(l -> l.startsWith("  "))
        .map(String::strip)
        .collect(Collectors.toSet());
  }
}
