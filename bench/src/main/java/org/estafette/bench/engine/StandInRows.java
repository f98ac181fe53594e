package org.estafette.bench.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.bench.finetune.Nodes;
import org.estafette.bench.finetune.Row;
import org.estafette.bench.finetune.RunRecord;
import org.estafette.bench.finetune.Workspace;

/**
 * Runs whose engine only sleeps, to see whether all else keeps up with a GPU.
 *
 * <p>The stand-in trains alone, on an invited node, in a pair whose link a proxy limits to 100
 * Mbit/s, or beside a real Java worker. Like a GPU, it reuses freed vectors. Every delay but that
 * in the column {@code hidden} counts against it, and so does each copy of a vector.
 */
final class StandInRows {
  /** From the first step to the last. */
  static final String TRAINING = "training_seconds";

  /** The part of that in which a GPU would take steps. */
  static final String STEPPING = "step_seconds";

  /** The part in which it would validate or write samples. */
  static final String VALIDATING = "validating_seconds";

  /** What the host did while the end of a step was still queued. */
  static final String HIDDEN = "hidden_seconds";

  /** As in {@code stand_in.py}. */
  static final double STEP_SECONDS = 0.02;

  /** The interval of the run that is killed, which thus writes several checkpoints. */
  static final int CHECKPOINT_SECONDS = 10;

  /** Begins the names of the second stand-in's figures. */
  static final String OF_NODE = "node_";

  /** The system's load average of the row's last minute. */
  static final String LOAD = "load";

  /** Gives the default model 132 MB of adapters, as many as a rank of 16 gives Qwen3-4B. */
  private static final int RANK = 108;

  /** Of short chats, in a step of the largest size that a fine-tune chooses. */
  private static final int BYTES_PER_STEP = 10_000;

  /** The tokens of a step for which the built-in engine needs about 2 s on one core. */
  private static final int SMALL_STEP = 128;

  private static final int MEGABITS = 100;

  private final Workspace workspace;
  private final int steps;

  /**
   * @param steps about as many as each stand-in takes
   */
  StandInRows(Workspace workspace, int steps) {
    this.workspace = workspace;
    this.steps = steps;
  }

  Map<String, Row> rows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("stand-in", this::alone);
    rows.put("stand-in-node", this::onNode);
    rows.put("stand-in-pair", this::pair);
    rows.put("stand-in-java", this::besideJava);
    rows.put("stand-in-killed", this::killed);
    return rows;
  }

  private ObjectNode alone(String row) throws IOException, InterruptedException {
    workspace.run(row, withStandIn(row, command(row)));
    return figures(row);
  }

  /** The coordinator's stand-in only validates. */
  private ObjectNode onNode(String row) throws IOException, InterruptedException {
    List<String> command = withStandIn(row + "-coordinator", command(row));
    command.add("--nodes-only");
    invite(command, "127.0.0.1", Nodes.freePort());
    run(row, command, withStandIn(row, Workspace.estafette("node")));
    return figures(row);
  }

  /** The coordinator has one stand-in, and a node behind a slow link has the other. */
  private ObjectNode pair(String row) throws IOException, InterruptedException {
    int port = Nodes.freePort();
    try (SlowLink link = new SlowLink(port, MEGABITS)) {
      List<String> command = withStandIn(row, command(row, 2 * epochs()));
      invite(command, "127.0.0.1:" + link.port(), port);
      Workspace.set(command, "workers.await-nodes=2");
      run(row, command, withStandIn(row + "-node", Workspace.estafette("node", "--route", "tls")));
    }
    ObjectNode figures = figures(row);
    workspace
        .read(row + "-node.json")
        .properties()
        .forEach(each -> figures.set(OF_NODE + each.getKey(), each.getValue()));
    return figures;
  }

  /** A node really computes. Steps have one chat, so that it is about 100 times as slow. */
  private ObjectNode besideJava(String row) throws IOException, InterruptedException {
    List<String> command =
        withStandIn(row, command(row, (double) steps / Files.readAllLines(chats()).size()));
    command.addAll(List.of("--batch", "1", "--context", String.valueOf(SMALL_STEP)));
    invite(command, "127.0.0.1", Nodes.freePort());
    Workspace.set(command, "workers.await-nodes=2");
    List<String> node = Workspace.estafette("node", "--workers", 1, "--threads", 1);
    run(row, command, Engines.with("java", workspace.python(), node));
    double step =
        new RunRecord(workspace, row)
            .pushes().getOrDefault("worker-1", List.of()).stream()
                .mapToDouble(
                    push -> push.path("round_seconds").asDouble() / push.path("steps").asInt())
                .min()
                .orElseThrow(
                    () -> new IOException("the Java worker has pushed nothing (expected a step)"));
    return figures(row).put("java_step_seconds", step);
  }

  private ObjectNode killed(String row) throws IOException, InterruptedException {
    List<String> command = withStandIn(row, command(row));
    Workspace.set(command, "checkpoint.every=" + CHECKPOINT_SECONDS + "s");
    return new KilledRun(new RunRecord(workspace, row), workspace.folder().resolve(row + ".steps"))
        .killAfter(steps * 2L / 5, command);
  }

  private static void invite(List<String> command, String host, int port) {
    command.addAll(
        List.of("--workers", "1", "--invite", "--host", host, "--port", String.valueOf(port)));
  }

  private void run(String row, List<String> coordinator, List<String> node)
      throws IOException, InterruptedException {
    try (Nodes nodes =
        new Nodes(workspace, new RunRecord(workspace, row), Map.of(row + "-node", node))) {
      nodes.run(coordinator);
    }
  }

  private Path chats() {
    return workspace.data().resolve("train.jsonl");
  }

  private List<String> command(String row) throws IOException {
    return command(row, epochs());
  }

  private double epochs() throws IOException {
    return (double) steps * BYTES_PER_STEP / Files.size(chats());
  }

  private List<String> command(String row, double epochs) {
    return Workspace.estafette(
        "train",
        "--out",
        new RunRecord(workspace, row).folder(),
        "--model",
        Workspace.MODEL,
        "--data",
        workspace.data(),
        "--lora",
        "--rank",
        RANK,
        "--epochs",
        epochs);
  }

  /**
   * @param name of the stand-in's account
   */
  private List<String> withStandIn(String name, List<String> command) throws IOException {
    Path account = workspace.folder().resolve(name + ".json");
    String call =
        workspace.script(StandInRows.class, "stand_in.py", account).stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    Path python = workspace.folder().resolve(name + "-python");
    Files.writeString(python, "#!/bin/sh\nexec " + call + " \"$@\"\n");
    Files.setPosixFilePermissions(python, PosixFilePermissions.fromString("rwx------"));
    return Engines.with("torch", python.toString(), command);
  }

  private ObjectNode figures(String row) throws IOException {
    ObjectNode figures = (ObjectNode) workspace.read(row + ".json");

    // Shows whether steps were wasted.
    figures.set("steps_of_run", new RunRecord(workspace, row).summary().path("steps"));
    return figures.put(LOAD, ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
  }
}
