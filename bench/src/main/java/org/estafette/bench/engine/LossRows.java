package org.estafette.bench.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.bench.finetune.ChatRows;
import org.estafette.bench.finetune.Measured;
import org.estafette.bench.finetune.Nodes;
import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Row;
import org.estafette.bench.finetune.RunRecord;
import org.estafette.bench.finetune.Workspace;

/**
 * Pairs of runs that differ only in an engine, and so should have the same losses.
 *
 * <p>Two workers have synchronous rounds, because the order of asynchronous pushes would hide the
 * engines' difference.
 */
final class LossRows {
  /** The training loss of each step. */
  static final String LOSSES = "losses";

  /** Half of 100 short chats make about 25 steps. */
  private static final String EPOCHS = "0.5";

  private final Workspace workspace;
  private final ChatRows chats;

  LossRows(Workspace workspace, ChatRows chats) {
    this.workspace = workspace;
    this.chats = chats;
  }

  Map<String, Row> rows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("one-java", row -> one(row, "java"));
    rows.put("one-torch", row -> one(row, "torch"));
    rows.put("two-java", row -> two(row, "java"));
    rows.put("two-mixed", row -> two(row, "torch"));
    return rows;
  }

  /** With rounds of one step, each push tells the loss of a step. */
  private List<String> command(String row, String engine) {
    List<String> command = chats.command(row, "train", EPOCHS, "--workers", "1", "--seed", "1");
    Workspace.set(
        command,
        "compute.precision=float32",
        "local-steps.schedule=fixed",
        "local-steps.count=1",
        "exchange.codec=none",
        "exchange.overlap=false",
        "evaluation.every=1",
        "evaluation.sample=0");
    return Engines.with(engine, workspace.python(), command);
  }

  private ObjectNode one(String row, String engine) throws IOException, InterruptedException {
    RunRecord run = new RunRecord(workspace, row);
    ObjectNode figures = figures(run, workspace.run(row, command(row, engine)));
    ArrayNode losses = figures.putArray(LOSSES);
    run.pushes().values().forEach(own -> own.forEach(push -> losses.add(push.get("loss"))));
    if (losses.size() < workspace.steps()) {
      throw new IOException(
          losses.size() + " steps (expected at least " + workspace.steps() + "): raise --chats");
    }
    return figures;
  }

  /**
   * The coordinator's worker is built in, and a node has the other. In asynchronous rounds, the
   * order of the pushes would change the loss of so short a run more than any engine.
   */
  private ObjectNode two(String row, String engine) throws IOException, InterruptedException {
    RunRecord run = new RunRecord(workspace, row);
    List<String> command = command(row, "java");
    command.addAll(List.of("--threads", "1", "--port", String.valueOf(Nodes.freePort())));
    Workspace.set(command, "strategy=sync", "workers.await-nodes=2");
    List<String> node =
        Engines.with(
            engine,
            workspace.python(),
            Workspace.estafette("node", "--workers", 1, "--threads", 1));
    ObjectNode figures;
    try (Nodes nodes = new Nodes(workspace, run, Map.of(row + "-node", node))) {
      figures = figures(run, nodes.run(command));
    }
    List<Integer> steps = run.pushes().values().stream().map(List::size).toList();
    // The coordinator's worker has the first round to itself, and perhaps the last.
    if (steps.size() != 2 || Math.abs(steps.getFirst() - steps.getLast()) > 2) {
      throw new IOException("the workers took " + steps + " steps (expected half for each of two)");
    }
    return figures.put(
        Results.NOTE,
        steps.getFirst() + " steps in java, and " + steps.getLast() + " in " + engine);
  }

  /** Without time and memory, which rounds of one step would misrepresent. */
  private static ObjectNode figures(RunRecord run, Measured cost) throws IOException {
    JsonNode summary = run.summary();
    ObjectNode figures = run.figures(cost).retain(Results.NOTE);
    return figures.set(Results.OWN_LOSS, summary.at("/fine_tune/after"));
  }
}
