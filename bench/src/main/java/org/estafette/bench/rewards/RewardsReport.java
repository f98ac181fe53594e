package org.estafette.bench.rewards;

import static org.estafette.bench.finetune.Results.PEAK;
import static org.estafette.bench.finetune.Results.SECONDS;
import static org.estafette.bench.finetune.Tables.cell;
import static org.estafette.bench.rewards.TaskRows.SHARE;
import static org.estafette.bench.rewards.TaskRows.TIMES;
import static org.estafette.bench.rewards.TaskRows.UNTRAINED;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.estafette.bench.finetune.Goal;
import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Tables;
import org.estafette.training.record.Chart;
import org.estafette.training.record.ChartPage;
import org.jspecify.annotations.Nullable;

/** The rows, their goals and their curves. TRL is compared in its fastest mode. */
record RewardsReport(Results results) {
  /** A smaller gain in the share may be chance, on some hundred problems. */
  private static final double LEAST_GAIN = 0.05;

  void print() {
    Tables.head("", "answers", "right", "start to exit", "steps alone", "peak memory");
    for (String row : results.with(SECONDS)) {
      Tables.line(
          row,
          cell("%.0f", results.get(row, TaskRows.ANSWERS)),
          cell("%.1f %%", 100 * results.get(row, SHARE)),
          cell("%.0f s", results.get(row, SECONDS)),
          cell("%.0f s", stepSeconds(row)),
          Tables.gigabytes(results.get(row, PEAK)));
    }
    Tables.line(UNTRAINED, "0", cell("%.1f %%", 100 * results.get(UNTRAINED, SHARE)), "", "", "");
    Tables.print(goals());
    if (Double.isNaN(targetShare())) {
      System.out.println("\nShares and times are compared only if TRL beats the untrained model.");
    }
  }

  List<Goal> goals() {
    return Stream.concat(goalsOf("java", 0.15, 0.5), goalsOf("torch", 0.35, 0.8)).toList();
  }

  /** TRL's share; NaN unless it has learned, since any run reaches what the model began with. */
  private double targetShare() {
    double share = results.get(results.fastest("trl"), SHARE);
    return share - results.get(UNTRAINED, SHARE) >= LEAST_GAIN ? share : Double.NaN;
  }

  private double stepSeconds(String row) {
    return Arrays.stream(results.series(row, TIMES)).max().orElse(Double.NaN);
  }

  private Stream<Goal> goalsOf(String engine, double time, double memory) {
    String trl = results.fastest("trl");
    double share = targetShare();
    double worst =
        results.with(SHARE).stream()
            .filter(row -> row.matches(engine + "-\\d"))
            .mapToDouble(row -> results.get(row, SHARE))
            .min()
            .orElse(Double.NaN);
    String first =
        Stream.of(engine + "-half", engine + "-1", engine + "-double")
            .filter(row -> results.get(row, SHARE) >= share)
            .findFirst()
            .orElse(engine);
    return Stream.of(
        Goal.atLeast(
            engine + ": lowest share of its seeds",
            Double.isNaN(share) ? Double.NaN : worst,
            results.get(trl, SHARE)),
        Goal.atMost(
            first + ": time until the share of " + trl, results.ratio(SECONDS, first, trl), time),
        Goal.atMost(
            first + ": the same for the steps alone", stepSeconds(first) / stepSeconds(trl), time),
        Goal.atMost(
            engine + "-1: memory against " + trl, results.ratio(PEAK, engine + "-1", trl), memory));
  }

  void draw(String task, Path file) {
    List<String> rows =
        results.with(TIMES).stream()
            .filter(row -> row.endsWith("-1") || row.equals(results.fastest("trl")))
            .toList();
    List<Double> at =
        rows.stream()
            .flatMapToDouble(row -> Arrays.stream(results.series(row, TIMES)))
            .sorted()
            .distinct()
            .boxed()
            .toList();
    List<Chart.Series> curves = new ArrayList<>();
    for (String row : rows) {
      List<@Nullable Double> rewards = new ArrayList<>();
      for (double time : at) {
        int point = Arrays.binarySearch(results.series(row, TIMES), time);
        rewards.add(point < 0 ? null : results.series(row, TaskRows.REWARDS)[point]);
      }
      curves.add(new Chart.Series(row, rewards, Chart.Mark.LINE));
    }
    ChartPage page = new ChartPage("Learning from rewards", List.of("`dev/bench rewards`"));
    page.chart(
        task,
        "The share of sampled answers that are right: TRL's in each step, and ours in the last"
            + " two.",
        new Chart(
            Chart.Axis.of("seconds of training", false),
            Chart.Axis.of("reward", false),
            at,
            curves),
        ChartPage.Width.FULL);
    Uncheck.run(() -> Files.writeString(file, page.html()));
  }
}
