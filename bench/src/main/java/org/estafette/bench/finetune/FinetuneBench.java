package org.estafette.bench.finetune;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.estafette.bench.Benchmarks;

/**
 * Speed and memory of fine-tuning, beside the peers: whole processes, one after the other, on all
 * cores. bench/README.md says what is measured.
 *
 * <pre>
 * dev/bench finetune --data FOLDER [--rows lora,qwen3-4b,…] [--steps N] [--chats N]
 *     [--repeats N] [--llama-bench PROGRAM] [--out FILE]
 * </pre>
 *
 * <p>The folder has train.jsonl, validation.jsonl and perhaps test.jsonl, with {@code messages}.
 */
public final class FinetuneBench {
  private FinetuneBench() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = Workspace.options("finetune", 24);
    options.put("--repeats", "3");
    options.put("--llama-bench", "");
    Benchmarks.parse(args, options);
    Workspace workspace = new Workspace(options);
    ChatRows chats = new ChatRows(workspace);
    Map<String, Row> rows = new LinkedHashMap<>(new StepRows(workspace).rows());
    rows.putAll(new CoordinatorRows(workspace).rows());
    rows.putAll(
        new GenerateRows(workspace, Objects.requireNonNull(options.get("--llama-bench"))).rows());
    rows.putAll(chats.rows());
    Rows.measure("finetune", options, workspace, rows, chats, Tables::print);
  }
}
