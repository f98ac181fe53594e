package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One epoch of LoRA on chats, by TRL and by Estafette with its defaults. */
public final class ChatRows implements Rows.Judge {
  private final Workspace workspace;

  /** The adapters that are trained so far, by row. */
  private final Map<String, Path> adapters = new LinkedHashMap<>();

  public ChatRows(Workspace workspace) {
    this.workspace = workspace;
  }

  Map<String, Row> rows() throws IOException {
    Map<String, Row> rows = new LinkedHashMap<>();
    for (String mode : Bfloat16Units.modesOfTrl(Bfloat16Units.cpuinfo())) {
      rows.put("trl-" + mode, row -> peer(row, mode));
    }
    rows.put("chats", row -> ours(row, "train"));
    // With one worker the order of the steps is fixed, so only the base makes these differ.
    for (String base : List.of("q8_0", "q4_0")) {
      rows.put(
          "chats-" + base,
          row -> ours(row, "train", "--workers", "1", "--set", "model.base=" + base));
    }
    rows.put("chats-two-workers", row -> ours(row, "train", "--workers", "2"));
    rows.put(
        "chats-four-unequal",
        row ->
            ours(row, "simulate", "--workers", "4", "--set", "workers.speeds=[1,0.75,0.5,0.25]"));
    return rows;
  }

  /** Runs TRL in one of the modes of its script. */
  public ObjectNode peer(String row, String mode) throws IOException, InterruptedException {
    Path out = workspace.folder().resolve(row);
    Path chats = workspace.chats().resolve("train.jsonl");
    Measured cost =
        workspace.run(
            row, workspace.script("trl_finetune.py", workspace.model(), chats, out, mode));
    adapters.put(row, out);
    return cost.figures();
  }

  private ObjectNode ours(String row, String verb, String... more)
      throws IOException, InterruptedException {
    return ours(row, command(row, verb, "1", more));
  }

  /** A call of the launcher that trains on the chats, to which more arguments may be added. */
  public List<String> command(String row, String verb, String epochs, String... more) {
    List<String> command =
        workspace.training(
            verb, row, workspace.model(), workspace.chats(), "--lora", "--epochs", epochs);
    command.addAll(List.of(more));
    return command;
  }

  /** Runs such a command, and keeps its adapters for the {@link #judge}. */
  public ObjectNode ours(String row, List<String> command)
      throws IOException, InterruptedException {
    RunRecord run = new RunRecord(workspace, row);
    ObjectNode figures = run.figures(workspace.run(row, command));
    JsonNode summary = run.summary();
    adapters.put(row, run.folder().resolve(summary.get("checkpoint").asText()));
    if (command.contains("train")) {
      // Validation runs beside the workers, so it costs its processor time spread over the cores.
      double validating = summary.at("/fine_tune/time/processor_seconds").asDouble();
      figures.put(Results.VALIDATING, validating / Runtime.getRuntime().availableProcessors());
      figures.set(Results.OWN_LOSS, summary.at("/fine_tune/after"));
    }
    return figures;
  }

  /** Has transformers score the new adapters and the untrained model, in one process. */
  @Override
  public void judge(Results results) throws IOException, InterruptedException {
    if (adapters.isEmpty()) {
      return;
    }
    Path scores = workspace.folder().resolve("scores.json");
    List<String> command =
        workspace.script("judge.py", workspace.model(), workspace.chats(), scores, "untrained=");
    adapters.forEach((row, adapter) -> command.add(row + "=" + adapter));
    workspace.run("judge", command);
    for (Map.Entry<String, JsonNode> score : workspace.read("scores.json").properties()) {
      results.add(score.getKey(), (ObjectNode) score.getValue());
    }
  }
}
