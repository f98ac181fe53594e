package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Steps of AdamW on one sequence of 512 tokens: their speed, and the whole process's memory.
 *
 * <p>The peer is timed for a quarter of {@code --steps}. The rows {@code all-validated} and {@code
 * qwen3-0.6b} take a sixth of them, and {@code qwen3-4b} a twelfth. That one runs in q4_0, and in a
 * cgroup of 6 GB if {@code systemd-run} can make one. The first run on a quantized base includes
 * its conversion.
 */
record StepRows(Workspace workspace) {
  private static final List<String> FLOAT32_MODES = List.of("float32", "onednn", "compiled");

  private static final List<String> BFLOAT16_MODES =
      List.of("autocast", "bfloat16", "compiled-autocast", "compiled-bfloat16");

  private static final int CONTEXT = 512;

  private static final List<String> ALL = List.of();

  /** Rank 16 on all matrices. */
  private static final List<String> LORA = List.of("--lora");

  Map<String, Row> rows() throws IOException {
    Map<String, Row> rows = new LinkedHashMap<>();
    add(rows, "transformers", "all", ALL);
    rows.put("all-validated", this::validated);
    add(rows, "peft", "lora", LORA);
    rows.put("qwen3-0.6b", this::smallQwen);
    rows.put("qwen3-4b", row -> largeQwen(row, false));
    rows.put("qwen3-4b-recompute", row -> largeQwen(row, true));
    return rows;
  }

  private void add(Map<String, Row> rows, String peer, String trained, List<String> options)
      throws IOException {
    for (String mode :
        Bfloat16Units.modes(Bfloat16Units.cpuinfo(), FLOAT32_MODES, BFLOAT16_MODES)) {
      rows.put(peer + "-" + mode, row -> peer(row, trained, mode));
    }
    rows.put(trained, row -> ours(row, command(row, 1, options)));
    // Without units for bfloat16, that is the row above.
    if (Bfloat16Units.present(Bfloat16Units.cpuinfo())) {
      rows.put(
          trained + "-float32",
          row -> {
            List<String> command = command(row, 1, options);
            Workspace.set(command, "compute.precision=float32");
            return ours(row, command);
          });
    }
    rows.put(
        trained + "-one-core",
        row -> {
          List<String> command = command(row, 1, options);
          command.addAll(0, List.of("taskset", "--cpu-list", firstProcessor()));
          return ours(row, command);
        });
    rows.put(trained + "-two-workers", row -> ours(row, command(row, 2, options)));
  }

  private ObjectNode peer(String row, String trained, String mode)
      throws IOException, InterruptedException {
    Path out = workspace.folder().resolve(row + ".json");
    List<String> command =
        workspace.script(
            "torch_steps.py",
            workspace.model(),
            workspace.text(),
            trained,
            mode,
            // Its warm-up is left out, so more steps would not change its speed.
            Math.ceilDiv(workspace.steps(), 4),
            out);
    ObjectNode figures = workspace.run(row, command).figures();
    return figures.setAll((ObjectNode) workspace.read(row + ".json"));
  }

  private ObjectNode ours(String row, List<String> command)
      throws IOException, InterruptedException {
    Measured cost = workspace.run(row, command);
    RunRecord run = new RunRecord(workspace, row);
    return run.figures(cost).set(Results.RATE, run.summary().required(Results.RATE));
  }

  private List<String> command(String row, int workers, List<String> options) {
    return command(row, workspace.model(), workers, workspace.steps(), options);
  }

  private List<String> command(
      String row, String model, int workers, int steps, List<String> options) {
    List<String> command =
        workspace.training(
            "train", row, model, workspace.text(), "--device", "cpu", "--workers", workers);
    command.addAll(List.of("--tokens", String.valueOf((long) steps * CONTEXT)));
    command.addAll(options);
    Workspace.set(
        command,
        "model.context=" + CONTEXT,
        "model.batch=1",
        "inner.optimizer=adamw",
        // One batch before and one after, which the peer is spared.
        "evaluation.every=1",
        "evaluation.batches=1",
        "evaluation.sample=0",
        "checkpoint.every=24h");
    return command;
  }

  /** The estimate counts a version that is validated while the next one is made. */
  private ObjectNode validated(String row) throws IOException, InterruptedException {
    List<String> command =
        command(row, workspace.model(), 1, Math.ceilDiv(workspace.steps(), 6), ALL);
    Workspace.set(
        command,
        "evaluation.every=0.3",
        "evaluation.batches=4",
        "local-steps.schedule=fixed",
        "local-steps.count=1");
    return ours(row, command);
  }

  private ObjectNode smallQwen(String row) throws IOException, InterruptedException {
    return ours(row, command(row, randomQwen("0.6b"), 1, Math.ceilDiv(workspace.steps(), 6), LORA));
  }

  private ObjectNode largeQwen(String row, boolean recompute)
      throws IOException, InterruptedException {
    int steps = Math.ceilDiv(workspace.steps(), 12);
    List<String> command = command(row, randomQwen("4b"), 1, steps, LORA);
    Workspace.set(command, "model.base=q4_0", "compute.memory=6GB", "model.recompute=" + recompute);
    List<String> limit = memoryLimit();
    command.addAll(0, limit);
    ObjectNode figures = ours(row, command);
    String how =
        limit.isEmpty() ? "only the peak was measured, without a cgroup" : "in a cgroup of 6 GB";
    return figures.put(Results.NOTE, figures.get(Results.NOTE).asText() + "; " + how);
  }

  /** What to put before a command to give it a cgroup of 6 GB; nothing if systemd makes none. */
  private List<String> memoryLimit() throws InterruptedException {
    for (String manager : List.of("--user", "--system")) {
      List<String> limit =
          List.of(
              "systemd-run",
              manager,
              "--scope",
              "--quiet",
              "--no-ask-password",
              "--property=MemoryMax=6000000000",
              "--property=MemorySwapMax=0");
      // Systemd accepts a limit even if it may not use the memory controller.
      List<String> probe = new ArrayList<>(limit);
      probe.addAll(
          List.of(
              "sh",
              "-c",
              "grep '^[0-9]' /sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/memory.max"));
      try {
        workspace.run("cgroup", probe);
        return limit;
      } catch (IOException e) {
        System.out.println("no cgroup from systemd-run " + manager);
      }
    }
    return List.of();
  }

  /** The folder of a model of that size, which is written once. */
  private String randomQwen(String size) throws IOException, InterruptedException {
    String cache =
        Objects.requireNonNullElse(
            System.getenv("XDG_CACHE_HOME"), System.getProperty("user.home") + "/.cache");
    Path folder = Path.of(cache, "estafette", "bench", "qwen3-" + size);
    if (!Files.exists(folder)) {
      System.out.println("writing " + folder);
      workspace.run("random-" + size, workspace.script("random_qwen3.py", size, folder));
    }
    return folder.toString();
  }

  /** A container need not have core 0. */
  private static String firstProcessor() throws IOException {
    return Files.readString(Path.of("/proc/self/status"))
        .replaceAll("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
  }
}
