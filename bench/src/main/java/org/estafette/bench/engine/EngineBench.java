package org.estafette.bench.engine;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.finetune.ChatRows;
import org.estafette.bench.finetune.Row;
import org.estafette.bench.finetune.Rows;
import org.estafette.bench.finetune.Workspace;

/**
 * The speed and losses of the PyTorch engine, as far as a CPU can measure them. bench/README.md
 * says what is measured.
 *
 * <pre>
 * dev/bench engine --data FOLDER [--rows 'trl-*,chats*'] [--steps N] [--chats N] [--out FILE]
 *     [--fast-steps N]
 * </pre>
 */
public final class EngineBench {
  private EngineBench() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = Workspace.options("engine", 20);
    options.put("--fast-steps", "5000");
    Benchmarks.parse(args, options);
    Workspace workspace = new Workspace(options);
    ChatRows chats = new ChatRows(workspace);
    Map<String, Row> rows = new LinkedHashMap<>(new LossRows(workspace, chats).rows());
    rows.putAll(new TimedRows(workspace, chats).rows());
    int fastSteps = Workspace.positive(options, "--fast-steps");
    rows.putAll(new StandInRows(workspace, fastSteps).rows());
    Rows.measure(
        "engine",
        options,
        workspace,
        rows,
        chats,
        results -> EngineTables.print(results, workspace.steps()));
  }
}
