package org.estafette.bench.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.estafette.bench.finetune.ChatRows;
import org.estafette.bench.finetune.Row;
import org.estafette.bench.finetune.Workspace;

/** One epoch of LoRA on chats, by TRL and by the PyTorch engine, from start to exit. */
final class TimedRows {
  private static final Pattern BFLOAT16 = Pattern.compile("\\b(avx512_bf16|amx_bf16|bf16)\\b");

  private final Workspace workspace;
  private final ChatRows chats;
  private boolean proved;

  TimedRows(Workspace workspace, ChatRows chats) {
    this.workspace = workspace;
    this.chats = chats;
  }

  Map<String, Row> rows() throws IOException {
    Map<String, Row> rows = new LinkedHashMap<>();
    for (String mode : modes(Files.readString(Path.of("/proc/cpuinfo")))) {
      rows.put("trl-" + mode, row -> chats.peer(row, mode));
    }
    rows.put("chats", row -> ours(row));
    rows.put(
        "chats-bare",
        row -> ours(row, "evaluation.every=1", "evaluation.batches=1", "evaluation.sample=0"));
    rows.put(
        "chats-java",
        row ->
            chats.ours(
                row, Engines.with("java", workspace.python(), chats.command(row, "train", "1"))));
    return rows;
  }

  /** Those of TRL that may be its best: emulated bfloat16 is many times slower than float32. */
  static List<String> modes(String cpuinfo) {
    List<String> modes = new ArrayList<>(List.of("float32", "unpadded-float32", "packed-float32"));
    if (BFLOAT16.matcher(cpuinfo).find()) {
      modes.addAll(List.of("autocast", "bfloat16", "packed"));
    }
    return modes;
  }

  private ObjectNode ours(String row, String... settings) throws IOException, InterruptedException {
    if (!proved) {
      // A machine proves its device once, and not in every run.
      workspace.run(
          "proof", torch(Workspace.estafette("generate", workspace.model(), "--tokens", 1)));
      proved = true;
    }
    List<String> command = chats.command(row, "train", "1");
    Workspace.set(command, settings);
    return chats.ours(row, torch(command));
  }

  private List<String> torch(List<String> command) {
    return Engines.with("torch", workspace.python(), command);
  }
}
