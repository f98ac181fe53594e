package org.estafette.bench.rewards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.bench.engine.Engines;
import org.estafette.bench.finetune.Bfloat16Units;
import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Row;
import org.estafette.bench.finetune.Rows;
import org.estafette.bench.finetune.RunRecord;
import org.estafette.bench.finetune.Workspace;
import org.estafette.training.config.ConfigReader;

/**
 * GRPO with LoRA and the reward "exact", timed from start to exit.
 *
 * <p>TRL takes {@code --steps} steps of 16 answers at a constant rate of 1e-4, with our rank and
 * alpha. It neither recomputes nor validates. Each engine has its defaults.
 */
final class TaskRows implements Rows.Judge {
  /** Of the greedy answers to the test file, those that are right. */
  static final String SHARE = "share";

  /** The row of the model without adapters, which has only a share. */
  static final String UNTRAINED = "untrained";

  static final String ANSWERS = "answers";

  /** The curve: seconds since the first step began, and the mean reward then. */
  static final String TIMES = "times";

  static final String REWARDS = "rewards";

  private static final int ANSWERS_IN_STEP = 16;

  private final Workspace workspace;
  private final String answerTokens;
  private final Path problems;
  private final Map<String, Path> adapters = new LinkedHashMap<>();

  /**
   * @param answerTokens TRL's limit for an answer; ours is the default
   */
  TaskRows(Workspace workspace, String answerTokens) {
    this.workspace = workspace;
    this.answerTokens = answerTokens;
    this.problems = workspace.data().resolve("train.jsonl");
  }

  Map<String, Row> rows() throws IOException {
    int answers = workspace.steps() * ANSWERS_IN_STEP;
    Map<String, Row> rows = new LinkedHashMap<>();
    for (String precision : Bfloat16Units.modesOfTrl(Bfloat16Units.cpuinfo())) {
      if (precision.matches("float32|bfloat16")) {
        for (String mode : List.of(precision + "-8", precision + "-16")) {
          rows.put("trl-" + mode, row -> peer(row, answers, mode));
        }
      }
    }
    for (String mode : List.of("float32-8-2", "float32-8-3")) {
      rows.put("trl-" + mode, row -> peer(row, answers, mode));
    }
    for (String engine : List.of("java", "torch")) {
      for (int seed : List.of(1, 2, 3)) {
        rows.put(engine + "-" + seed, row -> ours(row, engine, answers, seed));
      }
    }
    return rows;
  }

  private ObjectNode peer(String row, int answers, String mode)
      throws IOException, InterruptedException {
    Path out = workspace.folder().resolve(row);
    List<String> command =
        workspace.script(
            TaskRows.class,
            "trl_grpo.py",
            workspace.model(),
            problems,
            out,
            answers,
            answerTokens,
            mode);
    ObjectNode figures = workspace.run(row, command).figures().put(ANSWERS, answers);
    adapters.put(row, out);
    return figures.setAll((ObjectNode) workspace.read(row + "/curve.json"));
  }

  private ObjectNode ours(String row, String engine, int answers, int seed)
      throws IOException, InterruptedException {
    RunRecord run = new RunRecord(workspace, row);
    int group = ConfigReader.read(null, Map.of()).rewards().group();
    // A tenth is held out, and a run rounds its steps up.
    double epochs = ((double) answers / group - 1) / (0.9 * Files.readAllLines(problems).size());
    List<String> command =
        workspace.training(
            "train", row, workspace.model(), problems, "--lora", "--reward", "exact");
    command.addAll(List.of("--epochs", String.valueOf(epochs), "--seed", String.valueOf(seed)));
    ObjectNode figures =
        run.figures(workspace.run(row, Engines.with(engine, workspace.python(), command)));
    adapters.put(row, run.folder().resolve(run.summary().get("checkpoint").asText()));
    JsonNode first = run.pushes().values().iterator().next().getFirst();
    double began = first.get("seconds").asDouble() - first.get("round_seconds").asDouble();
    for (String line : Files.readAllLines(run.folder().resolve("metrics.jsonl"))) {
      JsonNode metric = Workspace.JSON.readTree(line);
      int written = metric.at("/rewards/answers").asInt();
      JsonNode reward = metric.at("/telemetry/figures/reward");
      if (written > figures.path(ANSWERS).asInt() && reward.isNumber()) {
        figures.put(ANSWERS, written);
        figures.withArrayProperty(TIMES).add(metric.get("seconds").asDouble() - began);
        figures.withArrayProperty(REWARDS).add(reward);
      }
    }
    return figures;
  }

  @Override
  public void judge(Results results) throws IOException, InterruptedException {
    if (adapters.isEmpty()) {
      return;
    }
    List<String> command =
        workspace.script(
            TaskRows.class,
            "share.py",
            workspace.model(),
            workspace.data().resolve("test.jsonl"),
            workspace.folder().resolve("shares.json"));
    command.add(UNTRAINED + "=");
    adapters.forEach((row, adapter) -> command.add(row + "=" + adapter));
    workspace.run("judge", command);
    for (Map.Entry<String, JsonNode> share : workspace.read("shares.json").properties()) {
      results.add(share.getKey(), (ObjectNode) share.getValue());
    }
  }
}
