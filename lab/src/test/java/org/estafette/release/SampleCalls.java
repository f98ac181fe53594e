package org.estafette.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Calls the {@link Product}'s commands on small inputs, for their exit statuses and for the JSON
 * that they put together without a record. In a command line, {@code ROOT} stands for the checkout
 * and {@code WORK} for the folder of the inputs.
 */
final class SampleCalls {
  private static final String MODEL = "ROOT/formats/src/test/resources/models/stories260K";
  private static final String TINY =
      " --data WORK/text.txt --tokens 2000 --set model.gpt.layers=2 --set model.gpt.heads=1"
          + " --set model.gpt.width=8 --set model.context=16 --set model.batch=2"
          + " --set local-steps.count=4";

  /** Calls that train nothing. */
  static final List<String> QUICK =
      List.of(
          "evaluate WORK/run --batches 1 --json",
          "evaluate WORK/run --batches 1 --diagnostic line-barrier --other WORK/run --points 3"
              + " --json",
          "evaluate "
              + MODEL
              + " --data WORK/chats.jsonl --engine java --score exact --tokens 2 --answers"
              + " WORK/answers.jsonl --json",
          "data show --data WORK/text.txt --context 16 --json",
          "data show --model " + MODEL + " --data WORK/chats.jsonl --json",
          "data show --model " + MODEL + " --data WORK/pairs.jsonl --json",
          "history check WORK/run --json",
          "runs WORK --json",
          "topology ring --n 4 --json",
          "simulate --set no.such.key=1 --out WORK/refused",
          "simulate --data WORK/missing.txt --out WORK/refused",
          "checkpoint verify WORK/damaged");

  /** Calls that simulate runs, or read those of the calls before them. */
  static final List<String> TRAINING =
      List.of(
          "simulate ROOT/conf/sim/mixture.conf --tokens 2000 --out WORK/classes --json",
          "evaluate WORK/classes --batches 1 --json",
          "simulate" + TINY + " --set outer.average=0.9 --out WORK/average --json",
          "evaluate WORK/average --batches 1 --json",
          "simulate" + TINY + " --paths 1x2 --set paths.prefix=4 --out WORK/paths --json",
          "evaluate WORK/paths --batches 4 --json",
          "sweep" + TINY + " --range inner.rate=0.01,0.02 --trials 2 --out WORK/sweep --json",
          "soak --runs 1 --json");

  /** Objects whose content depends on the run or the machine. */
  private static final Pattern OPAQUE =
      Pattern.compile(".*(settings|versions|machine|refused|_steps|links)");

  private final Path root;
  private final Path work;

  /** Writes the inputs into {@code work}, an empty folder. */
  SampleCalls(Path root, Path work) throws IOException {
    this.root = root;
    this.work = work;
    Path runs = root.resolve("actors/src/test/resources/released/d8cf15c/run-folders");
    Path text = Files.copy(runs.resolve("text.txt"), work.resolve("text.txt"));
    copy(runs.resolve("async"), work.resolve("run"));
    Files.writeString(
        work.resolve("run/config.conf"),
        "\nestafette.data.path = " + TextNode.valueOf(text.toString()),
        StandardOpenOption.APPEND);
    copy(runs.resolve("async/checkpoints/version-00000027"), work.resolve("damaged"));
    Files.writeString(work.resolve("damaged/model.safetensors"), "damaged");
    Files.writeString(
        work.resolve("chats.jsonl"), "{\"prompt\": \"Who?\", \"completion\": \"Tom\"}\n");
    Files.writeString(
        work.resolve("pairs.jsonl"),
        "{\"prompt\": \"Who?\", \"chosen\": \"Tom\", \"rejected\": \"Ben\"}\n");
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  /** What a script sees of a call: a line with its status, and one for each field of its JSON. */
  Set<String> call(String line) throws IOException, ReflectiveOperationException {
    String[] words = Stream.of(line.split(" ", -1)).map(this::resolve).toArray(String[]::new);
    PrintStream screen = System.out;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int status;
    try {
      System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
      status = Product.commandLine().execute(words);
    } finally {
      System.setOut(screen);
    }
    Set<String> seen = new TreeSet<>(Set.of("status " + status));
    if (status == 0) {
      addFields("", new ObjectMapper().readTree(out.toByteArray()), seen);
    }
    return seen;
  }

  private String resolve(String word) {
    return word.startsWith("ROOT")
        ? word.replace("ROOT", root.toString())
        : word.replace("WORK", work.toString());
  }

  private static void addFields(String path, JsonNode node, Set<String> fields) {
    if (!path.isEmpty() && !node.isNull()) {
      fields.add(path + " " + node.getNodeType().name().toLowerCase(Locale.ROOT));
    }
    if (node.isArray()) {
      node.forEach(item -> addFields(path + "[]", item, fields));
    } else if (!OPAQUE.matcher(path).matches()) {
      node.properties().forEach(e -> addFields(path + "." + e.getKey(), e.getValue(), fields));
    }
  }
}
