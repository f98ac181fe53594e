package org.estafette.bench.finetune;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.bench.Benchmarks;

/**
 * Speed and memory of fine-tuning, beside the peers: whole processes, one after the other, on all
 * cores. docs/benchmarks.md describes the rows.
 *
 * <pre>
 * dev/bench finetune --data FOLDER [--rows lora,qwen3-4b,…] [--steps N] [--chats N] [--out FILE]
 * </pre>
 *
 * <p>The folder has train.jsonl, validation.jsonl and perhaps test.jsonl, with {@code messages}.
 */
public final class FinetuneBench {
  private FinetuneBench() {}

  /** Runs the benchmark. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--data", "");
    options.put("--model", "HuggingFaceTB/SmolLM2-135M-Instruct");
    options.put("--rows", "");
    options.put("--steps", "6");
    options.put("--chats", "100");
    options.put("--python", "");
    options.put("--out", "bench/results/finetune.json");
    Benchmarks.parse(args, options);
    Workspace workspace = new Workspace(options);
    System.out.println("runs and logs: " + workspace.folder());

    ChatRows chats = new ChatRows(workspace);
    Map<String, Row> rows = new LinkedHashMap<>(new StepRows(workspace).rows());
    rows.putAll(new CoordinatorRows(workspace).rows());
    rows.putAll(new GenerateRows(workspace).rows());
    rows.putAll(chats.rows());
    String wanted = Objects.requireNonNull(options.get("--rows"));
    List<String> selected = select(wanted, List.copyOf(rows.keySet()));
    Path out = Path.of(Objects.requireNonNull(options.get("--out")));
    Results results = new Results(out, workspace.settings(), !wanted.isEmpty());

    if (!selected.isEmpty()) {
      workspace.prepare();
    }
    List<String> failed = new ArrayList<>();
    for (String name : selected) {
      try {
        results.put(name, Objects.requireNonNull(rows.get(name)).measure(name));
      } catch (IOException e) {
        System.out.println(name + " failed: " + e.getMessage());
        results.remove(name);
        failed.add(name);
      }
    }
    try {
      chats.judge(results);
    } finally {
      Tables.print(results);
      System.out.println("written: " + out);
    }
    if (!failed.isEmpty()) {
      throw new IOException("these rows failed, for the reasons above: " + failed);
    }
  }

  /** The rows with the wanted names, where "x*" stands for all that begin with x. */
  private static List<String> select(String wanted, List<String> all) {
    if (wanted.isEmpty() || wanted.equals("none")) {
      return wanted.isEmpty() ? all : List.of();
    }
    List<String> selected = new ArrayList<>();
    for (String name : wanted.split(",", -1)) {
      String start = name.replaceAll("\\*$", "");
      List<String> found =
          all.stream()
              .filter(r -> name.endsWith("*") ? r.startsWith(start) : r.equals(name))
              .toList();
      if (found.isEmpty()) {
        throw new IllegalArgumentException(
            "--rows " + name + " (expected none, or some of " + all + ")");
      }
      selected.addAll(found);
    }
    return selected.stream().distinct().toList();
  }
}
