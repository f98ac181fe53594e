package org.estafette.training.score;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.config.ConfigException;
import org.estafette.platform.Platform;
import org.estafette.platform.Tools;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.Interpreter;
import org.estafette.training.record.PlainText;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/** A user's Python function with the signature of TRL's rewards, called in a process of its own. */
final class RewardFunction implements Judge {
  private static final String SCRIPT = "estafette_reward.py";
  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final int SHOWN_LINES = 20;
  private static final int SHOWN_CHARACTERS = 300;

  /** What the script leaves in its file: an error, or else the rest. */
  private record Reply(
      @Nullable String error,
      double[] marks,
      Map<String, Double> metrics,
      Map<String, List<Object>> extras) {}

  private final Path file;
  private final String function;
  private final ToolCalls calls;

  /**
   * @param given as in "rewards.py:name"
   */
  RewardFunction(String given, ToolCalls calls) {
    this.calls = calls;
    int colon = given.lastIndexOf(':');
    this.file = Path.of(given.substring(0, colon));
    this.function = given.substring(colon + 1);
    if (!Files.isRegularFile(file)) {
      throw new ConfigException(
          "--score " + given + ": there is no file " + file + " (expected one with that function)");
    }
  }

  /** Without the folder, which is nobody else's business. */
  String name() {
    return file.getFileName() + ":" + function;
  }

  @Override
  public Marked mark(List<Answer> answers, Consumer<String> output) {
    try {
      Path folder = Files.createTempDirectory("estafette-reward");
      Path script = folder.resolve(SCRIPT);
      Path rows = folder.resolve("answers.json");
      Path marks = folder.resolve("marks.json");
      try (InputStream code = RewardFunction.class.getResourceAsStream(SCRIPT)) {
        Files.copy(Objects.requireNonNull(code), script);
        Json.LINES.writeValue(rows.toFile(), answers.stream().map(this::row).toList());
        Reply reply = call(script, rows, marks, output);
        return new Marked(answers, reply.marks(), reply.metrics(), reply.extras());
      } finally {
        for (Path each : List.of(script, rows, marks, folder)) {
          Files.deleteIfExists(each);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, Object> row(Answer answer) {
    return Map.of(
        "prompt",
        answer.question().asked(),
        "completion",
        answer.written().content(),
        "reasoning",
        answer.written().reasoning(),
        "calls",
        calls.madeIn(answer),
        "ids",
        answer.tokens(),
        "expected",
        answer.expected().result(),
        "columns",
        answer.question().columns());
  }

  private String python() {
    return EnginePython.find().seen().stream()
        .filter(Interpreter::runs)
        .findFirst()
        .orElseThrow(() ->
            new ConfigException(
                "--score "
                    + name()
                    + ": there is no Python (expected one in an active environment or on the"
                    + " PATH)"))
        .path()
        .toString();
  }

  private Reply call(Path script, Path rows, Path marks, Consumer<String> output)
      throws IOException {
    List<String> command =
        Stream.of(python(), "-u", script, file, function, rows, marks)
            .map(String::valueOf)
            .toList();
    Tools.Output printed = Platform.current().tools(System.getenv()).run(TIMEOUT, command);
    if (printed.status() < 0) {
      throw failure(command, printed.text());
    }
    shortened(distinct(printed.text())).forEach(output);
    if (!Files.exists(marks)) {
      throw failure(command, "it ended with status " + printed.status() + " before it returned");
    }
    Reply reply = Json.LINES.readValue(marks.toFile(), Reply.class);
    if (reply.error() != null) {
      throw failure(command, reply.error());
    }
    return reply;
  }

  private ConfigException failure(List<String> command, String cause) {
    return new ConfigException(
        "--score "
            + name()
            + " has failed in "
            + command.getFirst()
            + ":\n  "
            + String.join("\n  ", shortened(cause.lines())));
  }

  /** Each line once, since a function often prints the same for each answer. */
  private static Stream<String> distinct(String text) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    text.lines()
        .filter(line -> !line.isBlank())
        .forEach(line -> counts.merge(line, 1, Integer::sum));
    return counts.entrySet().stream()
        .map(e -> e.getKey() + (e.getValue() > 1 ? " (" + e.getValue() + " times)" : ""));
  }

  /** The first and the last lines, without those that only underline a place in a traceback. */
  private static List<String> shortened(Stream<String> all) {
    List<String> lines = new ArrayList<>();
    all.filter(line -> !line.matches("[\\s^~]*"))
        .forEach(line -> lines.add(PlainText.line(line, SHOWN_CHARACTERS)));
    int excess = lines.size() - SHOWN_LINES;
    if (excess > 1) {
      List<String> middle = lines.subList(SHOWN_LINES / 2, SHOWN_LINES / 2 + excess);
      middle.clear();
      middle.add("... and " + excess + " more lines ...");
    }
    return lines;
  }
}
