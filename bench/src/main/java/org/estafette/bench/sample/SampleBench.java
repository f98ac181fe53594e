package org.estafette.bench.sample;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.finetune.Measured;
import org.estafette.bench.finetune.Workspace;

/**
 * Draws 64 answers of 128 tokens at once, beside llama.cpp's batched decoding in the same format.
 *
 * <pre>
 * dev/bench sample [--model NAME] [--formats bfloat16,q8_0] [--answers N]
 *     [--llama-batched-bench PROGRAM] [--out FILE]
 * </pre>
 *
 * <p>Our figure follows a short call that gets the kernels compiled. Its temperature is so high
 * that the answers share only their prompt.
 */
public final class SampleBench {
  static final int PROMPT = 32;
  static final int TOKENS = 128;
  static final int THREADS = Runtime.getRuntime().availableProcessors();

  /** llama.cpp's name for the new tokens per second, under which our process prints them too. */
  static final String RATE = "speed_tg";

  private static final String PEER = "--llama-batched-bench";
  private static final String SPEED = "tokens_per_second";

  private final String model;
  private final String peer;
  private final int answers;
  private final Path folder;

  private SampleBench(Map<String, String> options) throws IOException {
    model = Objects.requireNonNull(options.get("--model"));
    peer = Objects.requireNonNull(options.get(PEER));
    answers = Workspace.positive(options, "--answers");
    folder = Files.createTempDirectory("sample");
    System.out.println("logs: " + folder);
  }

  /** Runs the benchmark and writes its results. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--model", Workspace.MODEL);
    options.put("--formats", "bfloat16,q8_0");
    options.put("--answers", "64");
    options.put(PEER, "llama-batched-bench");
    options.put("--out", "bench/results/sample.json");
    Benchmarks.parse(args, options);
    SampleBench bench = new SampleBench(options);
    Map<String, Object> report = Benchmarks.report("sample");
    report.put("model", bench.model);
    report.put("answers", bench.answers);
    report.put("tokens", TOKENS);
    report.put("wanted_speed_ratio", 1.0);
    for (String format : Objects.requireNonNull(options.get("--formats")).split(",", -1)) {
      ObjectNode rows = Workspace.JSON.createObjectNode();
      ObjectNode theirs = bench.peer(format);
      ObjectNode ours = bench.ours(format, false);
      rows.set("llama.cpp", theirs);
      rows.set("built-in", ours);
      rows.set("built-in with adapters", bench.ours(format, true));
      rows.put("speed_ratio", ours.get(SPEED).asDouble() / theirs.get(SPEED).asDouble());
      report.put(format, rows);
      Benchmarks.write(Path.of(Objects.requireNonNull(options.get("--out"))), report);
    }
    System.out.println(Benchmarks.json(report));
  }

  private ObjectNode peer(String format) throws IOException, InterruptedException {
    Path file = folder.resolve(format + ".gguf");
    try {
      Measured.run(
          Workspace.estafette("checkpoint", "export", model, file, "--dtype", format),
          folder.resolve("export.log"));
      List<String> command = new ArrayList<>(List.of(peer, "-m", file.toString()));
      command.addAll(
          List.of("-pps", "-npp", "" + PROMPT, "-ntg", "" + TOKENS, "-npl", "" + answers));
      command.addAll(List.of("-c", "" + answers * (PROMPT + TOKENS), "-t", "" + THREADS));
      command.addAll(List.of("--output-format", "jsonl"));
      return measure("llama.cpp-" + format, command);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private ObjectNode ours(String format, boolean adapted) throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(List.of(java, "@conf/jvm.options", "@dev/launcher.options"));
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), TimedDraws.class.getName()));
    command.addAll(List.of(model, format, "" + adapted, "" + answers));
    return measure(format + (adapted ? "-adapters" : ""), command);
  }

  private ObjectNode measure(String row, List<String> command)
      throws IOException, InterruptedException {
    Path log = folder.resolve(row + ".log");
    Measured cost = Measured.run(command, log);
    Matcher rate = Pattern.compile(RATE + "\": ([\\d.]+)").matcher(Files.readString(log));
    if (!rate.find()) {
      throw new IOException(log + " has no rate (expected " + RATE + ")");
    }
    return cost.figures().put(SPEED, Double.parseDouble(rate.group(1)));
  }
}
