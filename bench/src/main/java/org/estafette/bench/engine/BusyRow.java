package org.estafette.bench.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.estafette.bench.finetune.ChatRows;
import org.estafette.bench.finetune.Row;
import org.estafette.bench.finetune.RunRecord;
import org.estafette.bench.finetune.Workspace;

/** The PyTorch engine's steps on idle cores, and then beside a busy process for each core. */
record BusyRow(Workspace workspace, ChatRows chats) implements Row {
  static final String SLOWDOWN = "slowdown";

  /** Steps that share the engine with the first validation, and are not timed. */
  private static final int FIRST = 3;

  private static final int TIMED = 8;

  @Override
  public ObjectNode measure(String row) throws IOException, InterruptedException {
    List<String> command = chats.command(row, "train", "10", "--workers", "1");
    Workspace.set(
        command,
        "local-steps.schedule=fixed",
        "local-steps.count=1",
        "evaluation.every=1",
        "evaluation.batches=1",
        "evaluation.sample=0");
    RunRecord run = new RunRecord(workspace, row);
    Process training =
        new ProcessBuilder(Engines.with("torch", workspace.python(), command))
            .redirectErrorStream(true)
            .redirectOutput(run.log().toFile())
            .start();
    List<Process> started = new ArrayList<>(List.of(training));
    try {
      double idle = secondsPerToken(training, run, FIRST);
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        started.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
      }
      double busy = secondsPerToken(training, run, FIRST + TIMED + 1);
      return Workspace.JSON
          .createObjectNode()
          .put("idle_tokens_per_second", 1 / idle)
          .put(SLOWDOWN, busy / idle);
    } finally {
      started.forEach(Process::destroy);
      training.waitFor();
    }
  }

  /** Waits for the timed steps that follow so many others. */
  private static double secondsPerToken(Process training, RunRecord run, int before)
      throws IOException, InterruptedException {
    while (training.isAlive()) {
      List<JsonNode> steps =
          run.pushes().values().stream().flatMap(List::stream).skip(before).limit(TIMED).toList();
      if (steps.size() == TIMED) {
        return steps.stream().mapToDouble(step -> step.get("round_seconds").asDouble()).sum()
            / steps.stream().mapToDouble(step -> step.get("tokens").asDouble()).sum();
      }
      Thread.sleep(500);
    }
    throw new IOException("the run has ended too soon; see " + run.log());
  }
}
