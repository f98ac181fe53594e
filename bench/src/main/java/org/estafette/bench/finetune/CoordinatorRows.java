package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The memory of a coordinator without workers, to which eight processes push uncompressed. The
 * model is small enough for all nine to fit one machine, so a second run with a tiny model shows
 * what the JVM and the channel take.
 */
final class CoordinatorRows {
  private static final int NODES = 8;
  private static final int PUSHES = 2;

  private final Workspace workspace;

  CoordinatorRows(Workspace workspace) {
    this.workspace = workspace;
  }

  Map<String, Row> rows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("coordinator", row -> measure(row, "model.kind=llama", "model.llama.size=60m"));
    rows.put("coordinator-jvm", row -> measure(row, "model.gpt.layers=1", "model.gpt.width=16"));
    return rows;
  }

  private ObjectNode measure(String row, String... model) throws IOException, InterruptedException {
    int port = freePort();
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
            port,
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
    List<Process> nodes = new ArrayList<>();
    try {
      Measured.Enough allHavePushed =
          () -> {
            // Eight JVMs that start beside it would keep the coordinator from answering them.
            if (nodes.isEmpty() && Files.readString(run.log()).contains("node --join")) {
              for (int i = 0; i < NODES; i++) {
                nodes.add(startNode(row + "-node-" + i, port));
              }
            }
            return allHavePushed(run, nodes);
          };
      return run.figures(Measured.runUntil(command, run.log(), allHavePushed));
    } finally {
      nodes.forEach(Process::destroy);
      for (Process node : nodes) {
        node.waitFor();
      }
    }
  }

  private Process startNode(String name, int port) throws IOException {
    List<String> command =
        Workspace.estafette(
            "node",
            "--join",
            "127.0.0.1:" + port,
            "--key",
            name,
            "--workers",
            1,
            "--threads",
            1,
            "--set",
            "cluster.timeout=5m");
    // Eight busy nodes must not keep the coordinator from answering heartbeats.
    command.addFirst("nice");
    return new ProcessBuilder(command)
        .directory(workspace.folder().toFile())
        .redirectErrorStream(true)
        .redirectOutput(workspace.log(name).toFile())
        .start();
  }

  private boolean allHavePushed(RunRecord run, List<Process> nodes) throws IOException {
    if (!nodes.stream().allMatch(Process::isAlive)) {
      throw new IOException("a node has ended; its log is in " + workspace.folder());
    }
    return run.pushes().values().stream().filter(own -> own.size() >= PUSHES).count() == NODES;
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
