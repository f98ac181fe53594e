package org.estafette.bench.rewards;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.finetune.Rows;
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

  /** Runs the benchmark. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = Workspace.options("rewards", 12);
    options.put("--answer-tokens", "19");
    Benchmarks.parse(args, options);
    Workspace workspace = new Workspace(options);
    TaskRows rows = new TaskRows(workspace, Objects.requireNonNull(options.get("--answer-tokens")));
    Path chart =
        Path.of(Objects.requireNonNull(options.get("--out")).replaceFirst("(\\.json)?$", ".html"));
    Rows.measure(
        "rewards",
        options,
        workspace,
        rows.rows(),
        rows,
        results -> {
          RewardsReport report = new RewardsReport(results);
          report.print();
          report.draw(String.valueOf(workspace.data().getFileName()), chart);
        });
  }
}
