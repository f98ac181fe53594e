package org.estafette.bench.rewards;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Rows;
import org.estafette.bench.finetune.Tables;
import org.estafette.bench.finetune.Workspace;

/**
 * Learning one task from rewards, by TRL and by both engines. bench/README.md says what is
 * measured.
 *
 * <pre>
 * dev/bench rewards --data FOLDER [--steps N] [--answer-tokens N] [--rows 'trl-*,java*'] [--out FILE]
 * </pre>
 */
public final class RewardsBench {
  private RewardsBench() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = Workspace.options("rewards", 12);
    options.put("--answer-tokens", "19");
    Benchmarks.parse(args, options);
    Workspace workspace = new Workspace(options);
    TaskRows rows = new TaskRows(workspace, Objects.requireNonNull(options.get("--answer-tokens")));
    Rows.measure("rewards", options, workspace, rows.rows(), rows, RewardsBench::print);
  }

  private static void print(Results results) {
    Tables.head("", "answers", "right", "start to exit", "peak memory");
    for (String row : results.with(TaskRows.SHARE)) {
      Tables.line(
          row,
          Tables.cell("%.0f", results.get(row, TaskRows.ANSWERS)),
          Tables.cell("%.1f %%", 100 * results.get(row, TaskRows.SHARE)),
          Tables.cell("%.0f s", results.get(row, Results.SECONDS)),
          Tables.gigabytes(results.get(row, Results.PEAK)));
    }
    System.out.println();
  }
}
