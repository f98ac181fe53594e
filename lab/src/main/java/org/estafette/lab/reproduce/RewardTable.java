package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.estafette.lab.experiment.Columns;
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

  /** A row of the table, also for one machine. */
  private record Row(String title, double capacity, RewardRuns runs, double bound) {}

  private Table speedups(List<Line> lines) {
    List<Row> rows = new ArrayList<>();
    if (!searched.isEmpty()) {
      String title = text("one at its best: batch %d and rate %.2g", best.batch(), best.rate());
      rows.add(new Row(title, 1, alone, Double.NaN));
    }
    rows.add(new Row("one with the defaults", 1, usual, Double.NaN));
    lines.forEach(l -> rows.add(new Row(l.row().title(), l.row().capacity(), l.runs(), bound(l))));
    String title = "Speedup to a held-out score of %s; geometric means of %d seeds";
    return new Columns<>(rows)
        .add("machines", Row::title)
        .add("their sum", row -> rounded(row.capacity()))
        .add("speedup", row -> rounded(alone.seconds() / row.runs().seconds()))
        .add("standard error", row -> rounded(error(row.runs())))
        .add("min", row -> rounded(each(row.runs()).getMin()))
        .add("max", row -> rounded(each(row.runs()).getMax()))
        .add("bound", row -> rounded(row.bound()))
        .add("over the defaults", row -> rounded(usual.seconds() / row.runs().seconds()))
        .add("answers", row -> Math.round(row.runs().answers()))
        .add("virtual seconds", row -> Math.round(row.runs().seconds()))
        .add("runs below the score", row -> row.runs().missed())
        .table("machines", text(title, target, alone.runs().size()));
  }

  private double error(RewardRuns runs) {
    double speedup = alone.seconds() / runs.seconds();
    return runs.equals(alone) ? Double.NaN : speedup * Math.hypot(runs.error(), alone.error());
  }

  private DoubleSummaryStatistics each(RewardRuns runs) {
    return runs.runs().stream().mapToDouble(r -> alone.seconds() / r.seconds()).summaryStatistics();
  }

  private Table search() {
    return new Columns<>(searched.entrySet())
        .add("batch", tried -> tried.getKey().batch())
        .add("rate", tried -> tried.getKey().rate())
        .add("answers", tried -> Math.round(tried.getValue().answers()))
        .add("virtual seconds", tried -> Math.round(tried.getValue().seconds()))
        .add("runs below the score", tried -> tried.getValue().missed())
        .table("alone", "The search for one machine's best batch and rate, on other seeds");
  }

  private List<Figure> figures(List<Line> lines) {
    List<Line> equal =
        lines.stream()
            .filter(line -> line.row().isEqual())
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
