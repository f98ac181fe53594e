package org.estafette.bench.engine;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.bench.finetune.ChatRows;
import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Row;
import org.estafette.bench.finetune.RunRecord;
import org.estafette.bench.finetune.Workspace;

/** Two runs that differ only in their engine, and so should have the same losses. */
record LossRows(Workspace workspace, ChatRows chats) {
  /** The training loss of each step. */
  static final String LOSSES = "losses";

  /** Half of 100 short chats make about 25 steps. */
  private static final String EPOCHS = "0.5";

  Map<String, Row> rows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("one-java", row -> one(row, "java"));
    rows.put("one-torch", row -> one(row, "torch"));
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
    // Time and memory are left out, because rounds of one step would misrepresent them.
    ObjectNode figures = run.figures(workspace.run(row, command(row, engine))).retain(Results.NOTE);
    figures.set(Results.OWN_LOSS, run.summary().at("/fine_tune/after"));
    ArrayNode losses = figures.putArray(LOSSES);
    run.pushes().values().forEach(own -> own.forEach(push -> losses.add(push.get("loss"))));
    if (losses.size() < workspace.steps()) {
      throw new IOException(
          losses.size() + " steps (expected at least " + workspace.steps() + "): raise --chats");
    }
    return figures;
  }
}
