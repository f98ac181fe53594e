package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;

/**
 * One epoch of LoRA on chats, by TRL and by Estafette with its defaults: whole commands, one after
 * the other on all cores. Transformers scores all adapters.
 *
 * <pre>dev/bench finetune --data FOLDER [--model NAME] [--rows trl,default,…] [--out FILE]</pre>
 *
 * <p>The folder has train.jsonl, validation.jsonl and perhaps test.jsonl, with {@code messages}.
 */
public final class FinetuneBench {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ROWS = "untrained,trl,default,one-worker,four-unequal";

  /** These need one core each and only their loss is compared, so they run at the same time. */
  private static final List<String> ON_ONE_CORE = List.of("one-worker", "four-unequal");

  private final String model;
  private final Path data;
  private final String python;
  private final Path folder;

  private FinetuneBench(Map<String, String> options) throws IOException {
    this.model = Objects.requireNonNull(options.get("--model"));
    this.data = Path.of(Objects.requireNonNull(options.get("--data"))).toAbsolutePath();
    this.python = Objects.requireNonNull(options.get("--python"));
    if (!Files.isRegularFile(data.resolve("train.jsonl"))) {
      throw new IllegalArgumentException(
          "--data " + data + " (expected a folder with train.jsonl and validation.jsonl)");
    }
    this.folder = Files.createTempDirectory("finetune");
  }

  /** Runs the benchmark. */
  public static void main(String[] args) throws Exception {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--data", "");
    options.put("--model", "HuggingFaceTB/SmolLM2-135M-Instruct");
    options.put("--rows", ROWS);
    options.put("--python", "");
    options.put("--out", "bench/results/finetune.json");
    Benchmarks.parse(args, options);
    List<String> rows = List.of(Objects.requireNonNull(options.get("--rows")).split(","));
    if (!List.of(ROWS.split(",")).containsAll(rows)) {
      throw new IllegalArgumentException("--rows " + rows + " (expected some of " + ROWS + ")");
    }
    if ("".equals(options.get("--python"))) {
      options.put("--python", peersPython());
    }
    FinetuneBench bench = new FinetuneBench(options);
    System.out.println("runs and logs: " + bench.folder);
    Map<String, Object> report = Benchmarks.report("finetune");
    report.put("commit", Machine.commit());
    report.put("model", bench.model);
    report.put("data", String.valueOf(bench.data.getFileName()));
    Map<String, Result> results = bench.measure(rows);
    report.put("rows", results);
    print(results);
    Benchmarks.write(Path.of(Objects.requireNonNull(options.get("--out"))), report);
  }

  private static String peersPython() throws IOException, InterruptedException {
    Process peers =
        new ProcessBuilder("dev/peers").redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String programs = peers.inputReader().readLine();
    if (peers.waitFor() != 0) {
      throw new IOException("dev/peers failed; name a Python that has TRL with --python");
    }
    return programs + "/python";
  }

  /**
   * One row of the table; what does not apply to it is NaN.
   *
   * @param validatingSeconds spent on validation and samples
   * @param exact greedy answers that are right, of so many {@code questions}
   */
  record Result(
      double seconds,
      double peakGigabytes,
      double validatingSeconds,
      double loss,
      int exact,
      int questions) {}

  private Map<String, Result> measure(List<String> rows)
      throws IOException, InterruptedException, ExecutionException {
    // Neither side is to pay for the build or the download.
    Measured.run(
        List.of("./estafette", "generate", model, "--tokens", "1"), folder.resolve("first.log"));
    Map<String, Measured> costs = new LinkedHashMap<>();
    for (String row : rows) {
      if (!row.equals("untrained") && !ON_ONE_CORE.contains(row)) {
        costs.put(row, train(row));
      }
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Measured>> running =
          rows.stream()
              .filter(ON_ONE_CORE::contains)
              .map(row -> threads.submit(() -> train(row)))
              .toList();
      for (Future<Measured> run : running) {
        run.get();
      }
    }
    JsonNode scores = judge(rows);
    Map<String, Result> results = new LinkedHashMap<>();
    for (String row : rows) {
      Measured cost = costs.get(row);
      JsonNode score = scores.get(row);
      results.put(
          row,
          new Result(
              cost == null ? Double.NaN : cost.seconds(),
              cost == null ? Double.NaN : cost.peakBytes() / 1e9,
              row.equals("default") ? validatingSeconds(row) : Double.NaN,
              score.get("loss").asDouble(),
              score.get("exact").asInt(),
              score.get("questions").asInt()));
    }
    return results;
  }

  private Measured train(String row) throws IOException, InterruptedException {
    System.out.println("training: " + row);
    String out = folder.resolve(row).toString();
    List<String> command =
        switch (row) {
          case "trl" ->
              List.of(
                  python,
                  script("trl_finetune.py"),
                  model,
                  data.resolve("train.jsonl").toString(),
                  out);
          case "one-worker" -> estafette("train", out, "--workers", "1");
          case "four-unequal" ->
              estafette(
                  "simulate", out, "--workers", "4", "--set", "workers.speeds=[1,0.75,0.5,0.25]");
          default -> estafette("train", out);
        };
    return Measured.run(command, folder.resolve(row + ".log"));
  }

  private List<String> estafette(String verb, String out, String... more) {
    List<String> command = new ArrayList<>(List.of("./estafette", verb, "--out", out));
    command.addAll(List.of("--model", model, "--data", data.toString(), "--lora", "--epochs", "1"));
    command.addAll(List.of(more));
    return command;
  }

  private JsonNode judge(List<String> rows) throws IOException, InterruptedException {
    System.out.println("scoring");
    Path scores = folder.resolve("scores.json");
    List<String> command =
        new ArrayList<>(
            List.of(python, script("judge.py"), model, data.toString(), scores.toString()));
    for (String row : rows) {
      command.add(row + "=" + adapter(row));
    }
    Measured.run(command, folder.resolve("judge.log"));
    return JSON.readTree(scores.toFile());
  }

  /** The folder of a row's last adapter; empty for the untrained model. */
  private String adapter(String row) throws IOException {
    return switch (row) {
      case "untrained" -> "";
      case "trl" -> folder.resolve(row).toString();
      default -> folder.resolve(row).resolve(summary(row).get("checkpoint").asText()).toString();
    };
  }

  /** Validation runs beside the workers, so it costs its processor time spread over the cores. */
  private double validatingSeconds(String row) throws IOException {
    return summary(row).at("/fine_tune/time/processor_seconds").asDouble()
        / Runtime.getRuntime().availableProcessors();
  }

  private JsonNode summary(String row) throws IOException {
    return JSON.readTree(folder.resolve(row).resolve("summary.json").toFile());
  }

  private String script(String name) throws IOException {
    try (InputStream script = FinetuneBench.class.getResourceAsStream(name)) {
      Files.copy(Objects.requireNonNull(script), folder.resolve(name));
    }
    return folder.resolve(name).toString();
  }

  private static void print(Map<String, Result> results) {
    System.out.println(
        "\n| | time | peak | validation | loss | exact |\n|---|---|---|---|---|---|");
    results.forEach((row, r) ->
        System.out.printf(
            Locale.ROOT,
            "| %s | %s | %s | %s | %.4f | %d of %d |%n",
            row,
            cell("%.0f s", r.seconds()),
            cell("%.2f GB", r.peakGigabytes()),
            cell("%.0f s", r.validatingSeconds()),
            r.loss(),
            r.exact(),
            r.questions()));
    System.out.println();
    Result ours = results.get("default");
    Result trl = results.get("trl");
    if (ours != null && trl != null) {
      goal("loss against TRL's", ours.loss() / trl.loss(), 1);
      goal("time against TRL's", ours.seconds() / trl.seconds(), 0.6);
      goal("peak memory against TRL's", ours.peakGigabytes() / trl.peakGigabytes(), 1.25);
    }
    Result one = results.get("one-worker");
    Result four = results.get("four-unequal");
    if (ours != null && one != null) {
      goal("loss of two workers against one's", ours.loss() / one.loss(), 1.05);
    }
    if (four != null && one != null) {
      goal("loss of four unequal workers against one's", four.loss() / one.loss(), 1.1);
    }
    if (ours != null) {
      goal("share of validation and samples", ours.validatingSeconds() / ours.seconds(), 0.1);
    }
  }

  private static String cell(String format, double value) {
    return Double.isNaN(value) ? "" : String.format(Locale.ROOT, format, value);
  }

  private static void goal(String what, double measured, double most) {
    System.out.printf(
        Locale.ROOT,
        "%-44s %.3f (goal: at most %.2f, %s)%n",
        what,
        measured,
        most,
        measured <= most ? "met" : "missed");
  }
}
