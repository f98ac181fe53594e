package org.estafette.training.python;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.platform.Tools;

/**
 * A Python that was looked at.
 *
 * @param path starts it; it may be a script that passes its arguments on
 * @param source where it was found, such as {@code VIRTUAL_ENV}
 * @param versions of those that it has among torch, transformers and peft
 * @param runs whether it can be started, whatever libraries it has
 * @param problem why the engine cannot use it, such as "has no peft"; empty if it can
 */
public record Interpreter(
    Path path, String source, Map<String, String> versions, boolean runs, String problem) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String MARK = "estafette-has ";

  /** Imports none of the libraries, and nothing from the current folder. */
  private static final String PROBE =
      "import sys; sys.path[:] = filter(None, sys.path); import importlib.metadata as m;"
          + " [print('"
          + MARK
          + "' + n, d.version) for n in sys.argv[1:]"
          + " for d in list(m.distributions(name=n))[:1]]";

  /** Asks a Python for the versions of its libraries. */
  static Interpreter probe(Tools tools, Path path, String source) {
    List<String> command = new ArrayList<>(List.of(path.toString(), "-c", PROBE));
    Library.ALL.forEach(library -> command.add(library.name()));
    Tools.Output output = tools.run(TIMEOUT, command);
    if (output.status() != 0) {
      return new Interpreter(
          path, source, Map.of(), false, "does not run (" + output.lastLine() + ")");
    }
    Map<String, String> versions = new HashMap<>();
    for (String line : output.lines()) {
      String[] words = line.split(" ", -1);
      if (line.startsWith(MARK) && words.length == 3) {
        versions.put(words[1], words[2]);
      }
    }
    String objections =
        Library.ALL.stream()
            .flatMap(library -> library.objection(versions.get(library.name())).stream())
            .collect(Collectors.joining(", "));
    return new Interpreter(
        path, source, Map.copyOf(versions), true, objections.isEmpty() ? "" : "has " + objections);
  }

  boolean isUsable() {
    return problem.isEmpty();
  }

  /** The engine uses internals of transformers, which any other series than ours may change. */
  boolean isUntested() {
    return !Versions.sameSeries(
        versions.getOrDefault("transformers", ""), Pins.version("transformers"));
  }

  /** Its path and source, with its libraries or with what is wrong. */
  public String describe() {
    String libraries =
        Library.ALL.stream()
            .map(library -> library.name() + " " + versions.get(library.name()))
            .collect(Collectors.joining(", "));
    return path + " (" + source + ") " + (isUsable() ? "has " + libraries : problem);
  }
}
