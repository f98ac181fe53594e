package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.reproduce.RewardTrials.Choice;

/**
 * The tables and chart of {@link RewardSpeedup}, which has no published claim to test.
 *
 * @param alone the runs of one machine with the best choice
 * @param usual the runs of one machine with the defaults
 */
record RewardTable(
    double target,
    Choice best,
    RewardRuns alone,
    RewardRuns usual,
    Map<Choice, RewardRuns> searched) {
  static final List<MachineRow> ROWS =
      List.of(
          MachineRow.TWO,
          MachineRow.FOUR,
          MachineRow.WEAK,
          MachineRow.UNEQUAL,
          MachineRow.EIGHT,
          MachineRow.SLOW_LINK,
          MachineRow.VERY_SLOW,
          MachineRow.JOINS,
          MachineRow.LEAVES,
          MachineRow.GARBAGE);

  private static final Set<MachineRow> EQUAL =
      Set.of(MachineRow.TWO, MachineRow.FOUR, MachineRow.EIGHT);

  /**
   * @param boundSeconds NaN if it was not asked for
   */
  record Line(MachineRow row, RewardRuns runs, double boundSeconds) {}

  ExperimentResult of(List<Line> lines) {
    return new ExperimentResult(
        List.of(),
        searched.isEmpty() ? List.of(speedups(lines)) : List.of(speedups(lines), search()),
        figures(lines));
  }

  private double speedup(Line line) {
    return alone.seconds() / line.runs().seconds();
  }

  private double bound(Line line) {
    return alone.seconds() / line.boundSeconds();
  }

  private static Object rounded(double value) {
    return !Double.isFinite(value) ? "–" : (Object) (Math.round(100 * value) / 100.0);
  }

  private List<Object> cells(String title, double capacity, RewardRuns runs, double bound) {
    double speedup = alone.seconds() / runs.seconds();
    DoubleSummaryStatistics each =
        runs.runs().stream()
            .mapToDouble(run -> alone.seconds() / run.seconds())
            .summaryStatistics();
    return List.of(
        title,
        rounded(capacity),
        rounded(speedup),
        rounded(
            runs.equals(alone) ? Double.NaN : speedup * Math.hypot(runs.error(), alone.error())),
        rounded(each.getMin()),
        rounded(each.getMax()),
        rounded(bound),
        rounded(usual.seconds() / runs.seconds()),
        Math.round(runs.answers()),
        Math.round(runs.seconds()),
        runs.missed());
  }

  private Table speedups(List<Line> lines) {
    List<List<Object>> rows = new ArrayList<>();
    if (!searched.isEmpty()) {
      rows.add(
          cells(
              String.format(
                  Locale.ROOT,
                  "one at its best: batch %d and rate %.2g",
                  best.batch(),
                  best.rate()),
              1,
              alone,
              Double.NaN));
    }
    rows.add(cells("one with the defaults", 1, usual, Double.NaN));
    lines.forEach(line ->
        rows.add(cells(line.row().title(), line.row().capacity(), line.runs(), bound(line))));
    return new Table(
        "machines",
        "Speedup to a held-out score of "
            + target
            + "; geometric means of "
            + alone.runs().size()
            + " seeds",
        List.of(
            "machines",
            "their sum",
            "speedup",
            "standard error",
            "min",
            "max",
            "bound",
            "over the defaults",
            "answers",
            "virtual seconds",
            "runs below the score"),
        rows);
  }

  private Table search() {
    List<List<Object>> rows = new ArrayList<>();
    searched.forEach((choice, runs) ->
        rows.add(
            List.of(
                choice.batch(),
                choice.rate(),
                Math.round(runs.answers()),
                Math.round(runs.seconds()),
                runs.missed())));
    return new Table(
        "alone",
        "The search for one machine's best batch and rate, on other seeds",
        List.of("batch", "rate", "answers", "virtual seconds", "runs below the score"),
        rows);
  }

  private List<Figure> figures(List<Line> lines) {
    List<Line> equal =
        lines.stream()
            .filter(line -> EQUAL.contains(line.row()))
            .sorted(Comparator.comparing(Line::row))
            .toList();
    List<Series> curves = new ArrayList<>(List.of(curve("Estafette", equal, this::speedup)));
    if (!searched.isEmpty()) {
      curves.add(curve("one optimizer, without a network", equal, this::bound));
    }
    return equal.isEmpty()
        ? List.of()
        : List.of(
            new Figure(
                "GRPO on equal machines at 20 Mbit/s, simulated",
                "machines",
                "speedup",
                false,
                false,
                curves));
  }

  private static Series curve(String name, List<Line> lines, Function<Line, Double> speedup) {
    return new Series(
        name,
        Stream.concat(Stream.of(1.0), lines.stream().map(line -> line.row().capacity())).toList(),
        Stream.concat(Stream.of(1.0), lines.stream().map(speedup)).toList());
  }
}
