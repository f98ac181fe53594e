package org.estafette.bench.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.bench.finetune.Bfloat16Units;
import org.estafette.bench.finetune.ChatRows;
import org.estafette.bench.finetune.Row;
import org.estafette.bench.finetune.Workspace;

/** One epoch of LoRA on chats, by TRL and by the PyTorch engine, from start to exit. */
final class TimedRows {
  private final Workspace workspace;
  private final ChatRows chats;
  private boolean proved;

  TimedRows(Workspace workspace, ChatRows chats) {
    this.workspace = workspace;
    this.chats = chats;
  }

  Map<String, Row> rows() throws IOException {
    Map<String, Row> rows = new LinkedHashMap<>();
    for (String mode : Bfloat16Units.modesOfTrl(Bfloat16Units.cpuinfo())) {
      rows.put("trl-" + mode, row -> chats.peer(row, mode));
    }
    rows.put("chats", this::ours);
    return rows;
  }

  private ObjectNode ours(String row) throws IOException, InterruptedException {
    if (!proved) {
      // A machine proves its device once, and not in every run.
      workspace.run(
          "proof", torch(Workspace.estafette("generate", workspace.model(), "--tokens", 1)));
      proved = true;
    }
    return chats.ours(row, torch(chats.command(row, "train", "1")));
  }

  private List<String> torch(List<String> command) {
    return Engines.with("torch", workspace.python(), command);
  }
}
