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
 * <p>The stand-in trains alone, or on an invited node. Like a GPU, it reuses freed vectors. Every
 * delay but that in the column {@code hidden} counts against it, and so does each copy of a vector.
 *
 * @param steps about as many as each stand-in takes
 */
record StandInRows(Workspace workspace, int steps) {
  /** From the first step to the last. */
  static final String TRAINING = "training_seconds";

  /** The part of that in which a GPU would take steps. */
  static final String STEPPING = "step_seconds";

  /** The part in which it would validate or write samples. */
  static final String VALIDATING = "validating_seconds";

  /** What the host did while the end of a step was still queued. */
  static final String HIDDEN = "hidden_seconds";

  /** The system's load average of the row's last minute. */
  static final String LOAD = "load";

  /** Gives the default model 132 MB of adapters, as many as a rank of 16 gives Qwen3-4B. */
  private static final int RANK = 108;

  /** Of short chats, in a step of the largest size that a fine-tune chooses. */
  private static final int BYTES_PER_STEP = 10_000;

  Map<String, Row> rows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("stand-in", this::alone);
    rows.put("stand-in-node", this::onNode);
    return rows;
  }

  private ObjectNode alone(String row) throws IOException, InterruptedException {
    workspace.run(row, withStandIn(row, command(row)));
    return figures(row);
  }

  /** The coordinator's stand-in only validates. */
  private ObjectNode onNode(String row) throws IOException, InterruptedException {
    List<String> command = withStandIn(row + "-coordinator", command(row));
    command.addAll(List.of("--nodes-only", "--workers", "1", "--invite", "--host", "127.0.0.1"));
    command.addAll(List.of("--port", String.valueOf(Nodes.freePort())));
    List<String> node = withStandIn(row, Workspace.estafette("node"));
    try (Nodes nodes =
        new Nodes(workspace, new RunRecord(workspace, row), Map.of(row + "-node", node))) {
      nodes.run(command);
    }
    return figures(row);
  }

  private List<String> command(String row) throws IOException {
    double epochs =
        (double) steps * BYTES_PER_STEP / Files.size(workspace.data().resolve("train.jsonl"));
    return workspace.training(
        "train",
        row,
        Workspace.MODEL,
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
