package org.estafette.release;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Writes the lists of a release. {@code dev/record-release} runs it from source on that release's
 * class path, so it and its helpers import nothing of Estafette.
 */
final class ReleaseRecorder {
  private ReleaseRecorder() {}

  /** Arguments: this checkout, an empty folder to work in, and the folder for the lists. */
  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    SampleCalls calls = new SampleCalls(Path.of(args[0]), Path.of(args[1]));
    Path to = Path.of(args[2]);
    Files.write(to.resolve("command-line.list"), options("", Product.commandLine()));
    Files.write(to.resolve("keys.list"), keys());
    Files.write(to.resolve("exit-statuses.list"), Product.exitStatuses());
    Files.write(to.resolve("fields.list"), Outline.lines(RecordFields.byOutput()));
    Files.write(to.resolve("calls.list"), results(calls, SampleCalls.QUICK));
    Files.write(to.resolve("training-calls.list"), results(calls, SampleCalls.TRAINING));
    // Threads of libraries may still run.
    System.exit(0);
  }

  /** Hidden commands are left out: only processes of the same release call them. */
  static Set<String> options(String prefix, CommandLine command) {
    Set<String> lines = new TreeSet<>();
    CommandLine.Model.CommandSpec spec = command.getCommandSpec();
    if (!spec.usageMessage().hidden()) {
      spec.optionsMap().forEach((name, option) -> lines.add(prefix + name + " " + option.arity()));
      spec.positionalParameters().forEach(p -> lines.add(prefix + "… " + p.arity()));
      spec.subcommands().forEach((name, sub) -> lines.addAll(options(prefix + name + " ", sub)));
    }
    return lines;
  }

  static List<String> keys() throws ReflectiveOperationException {
    return keys("estafette", Product.reference().resolve().getObject("estafette"))
        .sorted()
        .toList();
  }

  /** An empty section counts as a key, because it takes the options of a user's class. */
  private static Stream<String> keys(String path, ConfigValue value) {
    return value instanceof ConfigObject section && !section.isEmpty()
        ? section.entrySet().stream().flatMap(e -> keys(path + "." + e.getKey(), e.getValue()))
        : Stream.of(path + " = " + value.render(ConfigRenderOptions.concise()));
  }

  private static List<String> results(SampleCalls calls, List<String> lines)
      throws IOException, ReflectiveOperationException {
    Map<String, Set<String>> results = new LinkedHashMap<>();
    for (String line : lines) {
      Set<String> seen = calls.call(line);
      if (line.endsWith("--json") && !seen.contains("status 0")) {
        System.out.println("left out, as this release refuses it: " + line);
      } else {
        results.put(line, seen);
      }
    }
    return Outline.lines(results);
  }
}
