package org.estafette.lab.reproduce;

import java.util.List;
import java.util.Map;
import org.estafette.Progress;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * How much sooner a run with rewards reaches a held-out score when machines join it over slow
 * links. Those runs have the settings that {@code train} chooses, and one machine gets its best.
 *
 * <p>The held-out problems are scored after every 256 answers, and the time at which a run first
 * has the target is interpolated. A run that ends below the target counts with its whole time. A
 * step's time varies at random by a quarter.
 *
 * <p>One machine tries eight pairs of batch and rate, from 2 to 16 problems, on seeds of their own.
 * The best pair is then measured on the table's seeds. The bound takes the pair that is best if the
 * machines share each step's problems, a search that {@code --no-bounds} skips. Finished runs are
 * kept in a folder that is named after the target.
 */
public final class RewardSpeedup implements Experiment {
  private static final int SEEDS = 8;

  private final MachineSpeedup.@Nullable Request request;
  private final double target;

  /**
   * @param request null if options are missing, so that the experiment can only be listed
   * @param target the held-out score
   */
  public RewardSpeedup(MachineSpeedup.@Nullable Request request, double target) {
    this.request = request;
    this.target = target;
  }

  @Override
  public String name() {
    return "rewards";
  }

  @Override
  public String about() {
    return "How much sooner a run with rewards reaches a score when machines join it over slow"
        + " links.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    MachineSpeedup.Request asked = request;
    if (asked == null) {
      throw new ConfigException(
          "reproduce rewards without its task (expected five options, for example --model"
              + " docs/data/stories260K --data docs/data/subjects --reward"
              + " docs/data/subjects.py:short --answer-tokens 16 --target 0.96)");
    }
    List<MachineRow> rows = MachineRow.named(asked.rows(), RewardTable.ROWS);
    if (rows.isEmpty()) {
      rows = effort.quick() ? List.of(MachineRow.TWO) : RewardTable.ROWS;
    }
    int seeds = asked.seeds() != null ? asked.seeds() : effort.quick() ? 2 : SEEDS;
    try (var runs =
        new FineTunes<>(asked, progress, TimeToScore.class, plan -> TimeToScore.of(plan, target))) {
      RewardTrials trials = new RewardTrials(runs, asked.runs(), effort.seed(), seeds);
      Map<RewardTrials.Choice, RewardRuns> searched = asked.bounds() ? trials.search() : Map.of();
      RewardTrials.Choice best = trials.best(1);
      RewardTable table =
          new RewardTable(
              target, best, trials.alone(best), trials.alone(trials.defaults()), searched);
      return table.of(
          rows.stream()
              .map(row ->
                  new RewardTable.Line(
                      row,
                      trials.together(row),
                      asked.bounds() ? trials.bound(row.capacity()) : Double.NaN))
              .toList());
    }
  }
}
