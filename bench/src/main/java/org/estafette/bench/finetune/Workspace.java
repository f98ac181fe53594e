package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.notice.Require;

/** What the rows share: the options, the commands, and a folder for data, runs and logs. */
public final class Workspace {
  public static final ObjectMapper JSON = new ObjectMapper();

  /** Unless {@code --model} names another. */
  public static final String MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct";

  private final String model;
  private final Path data;
  private final int steps;
  private final int chats;
  private final int repeats;
  private final Path inputs;
  private Path folder;
  private String python;

  /** The options that all such benchmarks have, with their defaults. */
  public static Map<String, String> options(String benchmark, int steps) {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--data", "");
    options.put("--model", MODEL);
    options.put("--rows", "");
    options.put("--steps", String.valueOf(steps));
    options.put("--chats", "100");
    options.put("--repeats", "1");
    options.put("--python", "");
    options.put("--out", "bench/results/" + benchmark + ".json");
    return options;
  }

  public Workspace(Map<String, String> options) throws IOException {
    this.model = Objects.requireNonNull(options.get("--model"));
    this.data = Path.of(Objects.requireNonNull(options.get("--data"))).toAbsolutePath();
    this.steps = positive(options, "--steps");
    this.chats = positive(options, "--chats");
    this.repeats = options.containsKey("--repeats") ? positive(options, "--repeats") : 1;
    this.python = Objects.requireNonNull(options.get("--python"));
    Require.argument(
        Files.isRegularFile(data.resolve("train.jsonl")),
        "--data %s (expected a folder with train.jsonl and validation.jsonl)",
        data);
    this.inputs = Files.createTempDirectory("finetune");
    this.folder = inputs;
    System.out.println("runs and logs: " + folder);
  }

  public static int positive(Map<String, String> options, String name) {
    String value = Objects.requireNonNull(options.get(name));
    Require.argument(
        value.matches("[1-9]\\d{0,8}"), "%s %s (expected a number above 0)", name, value);
    return Integer.parseInt(value);
  }

  /** Installs, builds and downloads what is missing, so that no row pays for that. */
  public void prepare() throws IOException, InterruptedException {
    if (python.isEmpty()) {
      Process peers =
          new ProcessBuilder("dev/peers").redirectError(ProcessBuilder.Redirect.INHERIT).start();
      python = peers.inputReader().readLine() + "/python";
      if (peers.waitFor() != 0) {
        throw new IOException("dev/peers failed; name a Python that has TRL with --python");
      }
    }
    // The speed of a step does not depend on what the text says.
    Files.copy(data.resolve("train.jsonl"), text());
    Files.createDirectories(chats());
    for (String part : List.of("train.jsonl", "validation.jsonl", "test.jsonl")) {
      if (Files.exists(data.resolve(part))) {
        int count = part.equals("train.jsonl") ? chats : Math.ceilDiv(chats, 10);
        List<String> lines = Files.readAllLines(data.resolve(part));
        Files.write(chats().resolve(part), lines.subList(0, Math.min(count, lines.size())));
      }
    }
    run("first", estafette("generate", model, "--tokens", "1"));
  }

  int repeats() {
    return repeats;
  }

  /** Gives the runs and logs of each further repeat a {@link #folder} of their own. */
  void begin(int repeat) throws IOException {
    folder = repeat == 1 ? inputs : Files.createDirectory(inputs.resolve("repeat-" + repeat));
  }

  /** What rows must have in common to be compared. */
  public Map<String, Object> settings() {
    String name = String.valueOf(data.getFileName());
    return new TreeMap<>(Map.of("model", model, "data", name, "steps", steps, "chats", chats));
  }

  public String model() {
    return model;
  }

  /** How many steps a worker is timed for. */
  public int steps() {
    return steps;
  }

  public Path folder() {
    return folder;
  }

  public Path data() {
    return data;
  }

  /** Has the peers' libraries, once the workspace is prepared. */
  public String python() {
    return python;
  }

  Path text() {
    return inputs.resolve("text.txt");
  }

  /** The folder with the chats that are used. */
  public Path chats() {
    return inputs.resolve("data");
  }

  Path log(String row) {
    return folder.resolve(row + ".log");
  }

  /** A call of the launcher, to which more arguments may be added. */
  public static List<String> estafette(Object... arguments) {
    return command(List.of(Path.of("estafette").toAbsolutePath().toString()), arguments);
  }

  /** A call that trains a model into the folder of a row. */
  public List<String> training(String verb, String row, String base, Path data, Object... more) {
    return command(
        estafette(verb, "--out", folder.resolve(row), "--model", base, "--data", data), more);
  }

  public static void set(List<String> command, String... settings) {
    for (String setting : settings) {
      command.addAll(List.of("--set", setting));
    }
  }

  /** A call of one of this package's Python scripts. */
  List<String> script(String name, Object... arguments) throws IOException {
    return script(Workspace.class, name, arguments);
  }

  /** A call of a Python script in the package of that class. */
  public List<String> script(Class<?> owner, String name, Object... arguments) throws IOException {
    Path file = folder.resolve(name);
    try (InputStream script = owner.getResourceAsStream(name)) {
      Files.copy(Objects.requireNonNull(script), file, StandardCopyOption.REPLACE_EXISTING);
    }
    return command(List.of(python, file.toString()), arguments);
  }

  /** A call of a program that lies beside Python, or else on the PATH. */
  List<String> program(String name, Object... arguments) {
    Path beside = Path.of(python).resolveSibling(name);
    return command(List.of(Files.exists(beside) ? beside.toString() : name), arguments);
  }

  private static List<String> command(List<String> start, Object... arguments) {
    List<String> command = new ArrayList<>(start);
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    return command;
  }

  /** Runs a command to its end, with its output in the row's log. */
  public Measured run(String row, List<String> command) throws IOException, InterruptedException {
    return Measured.run(command, log(row));
  }

  public JsonNode read(String file) throws IOException {
    return JSON.readTree(folder.resolve(file).toFile());
  }
}
