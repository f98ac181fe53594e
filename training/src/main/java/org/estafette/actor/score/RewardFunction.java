package org.estafette.actor.score;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.python.EnginePython;
import org.estafette.actor.python.Interpreter;
import org.estafette.actor.record.Json;
import org.estafette.format.chat.VisibleText;
import org.estafette.platform.Platform;
import org.estafette.platform.Tools;

/** A user's Python function with the signature of TRL's rewards, called in a process of its own. */
final class RewardFunction implements Judge {
  private static final String SCRIPT = "estafette_reward.py";
  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final int SHOWN_LINES = 12;

  private final Path file;
  private final String function;

  /**
   * @param given as in "rewards.py:name"
   */
  RewardFunction(String given) {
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
  public double[] marks(List<Answer> answers) {
    try {
      Path folder = Files.createTempDirectory("estafette-reward");
      Path script = folder.resolve(SCRIPT);
      Path exchange = folder.resolve("answers.json");
      try (InputStream code = RewardFunction.class.getResourceAsStream(SCRIPT)) {
        Files.copy(Objects.requireNonNull(code), script);
        Json.LINES.writeValue(
            exchange.toFile(), answers.stream().map(RewardFunction::row).toList());
        call(List.of(python(), script.toString(), file.toString(), function, exchange.toString()));
        return Json.LINES
            .readTree(exchange.toFile())
            .valueStream()
            .mapToDouble(mark -> mark.isNumber() ? mark.asDouble() : Double.NaN)
            .toArray();
      } finally {
        for (Path each : List.of(script, exchange, folder)) {
          Files.deleteIfExists(each);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, Object> row(Answer answer) {
    return Map.of(
        "prompt", answer.question().asked(),
        "completion", answer.text(),
        "ids", answer.tokens(),
        "expected", answer.expectedResult(),
        "columns", answer.question().columns());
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

  private void call(List<String> command) {
    Tools.Output output = Platform.current().tools(System.getenv()).run(TIMEOUT, command);
    if (output.status() != 0) {
      List<String> lines = output.lines();
      throw new ConfigException(
          lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()).stream()
              .map(line -> "\n  " + VisibleText.of(line))
              .collect(
                  Collectors.joining(
                      "", "--score " + name() + " has failed in " + command.getFirst() + ":", "")));
    }
  }
}
