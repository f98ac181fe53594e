package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The memory of a coordinator without workers, to which eight processes push uncompressed. The
 * model is small enough for all nine to fit one machine, so a second run with a tiny model shows
 * what the JVM and the channel take.
 */
record CoordinatorRows(Workspace workspace) {
  private static final int NODES = 8;
  private static final int PUSHES = 2;

  Map<String, Row> rows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("coordinator", row -> measure(row, "model.kind=llama", "model.llama.size=60m"));
    rows.put("coordinator-jvm", row -> measure(row, "model.gpt.layers=1", "model.gpt.width=16"));
    return rows;
  }

  private ObjectNode measure(String row, String... model) throws IOException, InterruptedException {
    RunRecord run = new RunRecord(workspace, row);
    List<String> command =
        Workspace.estafette(
            "train",
            "--out",
            run.folder(),
            "--data",
            workspace.text(),
            "--device",
            "cpu",
            "--nodes-only",
            "--workers",
            NODES,
            "--port",
            Nodes.freePort(),
            "--tokens",
            100_000_000);
    Workspace.set(command, model);
    Workspace.set(
        command,
        "exchange.codec=none",
        "model.context=16",
        "model.batch=1",
        "inner.optimizer=sgd", // It keeps the nodes small, and is nothing to the coordinator.
        "inner.rate=0.001",
        "local-steps.schedule=fixed",
        "local-steps.count=1",
        "evaluation.every=0.000001",
        "evaluation.batches=1",
        "evaluation.sample=0");
    Map<String, List<String>> nodes = new LinkedHashMap<>();
    for (int i = 0; i < NODES; i++) {
      String name = row + "-node-" + i;
      List<String> node =
          Workspace.estafette(
              "node", "--key", name, "--workers", 1, "--threads", 1, "--set", "cluster.timeout=5m");
      // Eight busy nodes must not keep the coordinator from answering heartbeats.
      node.addFirst("nice");
      nodes.put(name, node);
    }
    try (Nodes joining = new Nodes(workspace, run, nodes)) {
      return run.figures(joining.runUntil(command, () -> allHavePushed(run)));
    }
  }

  private static boolean allHavePushed(RunRecord run) throws IOException {
    return run.pushes().values().stream().filter(own -> own.size() >= PUSHES).count() == NODES;
  }
}
