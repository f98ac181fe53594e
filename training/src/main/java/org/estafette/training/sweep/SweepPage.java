package org.estafette.training.sweep;

import static org.estafette.training.record.ChartPage.Width.FULL;
import static org.estafette.training.record.ChartPage.Width.HALF;
import static org.estafette.training.record.ChartPage.Width.SCROLLING;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.estafette.training.plan.Measure;
import org.estafette.training.record.Chart;
import org.estafette.training.record.ChartPage;
import org.jspecify.annotations.Nullable;

/** A sweep's {@code report.html}. */
final class SweepPage {
  private SweepPage() {}

  static String html(Path folder, SweepPlan plan, Standings standings) {
    ChartPage page = begin(folder, "Random search", plan);
    List<KeyRange> ranges = plan.space().ranges();
    Trial best = standings.best().orElse(null);
    if (best != null) {
      Standings.Figures figures = standings.tunability().orElseThrow();
      page.table(
          "Best trial",
          "Trial " + best.number() + ". `best.conf` has its whole configuration.",
          List.of("key", "value", "range"),
          ranges.stream()
              .map(r -> List.of(r.key(), best.values().getOrDefault(r.key(), ""), r.describe()))
              .toList(),
          HALF);
      tunability(page, plan.metric(), figures);
      page.chart(
          "Expected best after k trials",
          "What a smaller search would find. A trial without a result counts as the worst.",
          expectedBest(standings, figures),
          HALF);
      for (KeyRange range : ranges) {
        page.chart(range.key(), range.describe(), scores(standings, range, best), HALF);
      }
    }
    trials(page, standings);
    return page.html();
  }

  static String html(SweepReport report, Comparison comparison) {
    ChartPage page = begin(report.folder().path(), "Experiment", report.plan());
    table(page, "Variants", comparison.describe(), comparison.table(false), SCROLLING);
    Curves curves = new Curves(report.folder());
    for (String axis : Curves.AXES) {
      page.image("Against " + axis, caption(comparison), curves.chart(comparison, axis));
    }
    trials(page, report.standings());
    return page.html();
  }

  static String caption(Comparison comparison) {
    return comparison.goal().label()
        + (comparison.seeds() == 1
            ? " of one seed"
            : ": mean and range of " + comparison.seeds() + " seeds");
  }

  private static ChartPage begin(Path folder, String kind, SweepPlan plan) {
    return new ChartPage(
        String.valueOf(folder.toAbsolutePath().normalize().getFileName()),
        List.of(kind + ": " + plan.describe() + "."));
  }

  private static void tunability(ChartPage page, Measure goal, Standings.Figures figures) {
    page.table(
        "Tunability",
        "Weighted means of the expected best " + goal.label() + " over the budget k.",
        List.of("weights", goal.toString(), "what counts"),
        List.of(
            List.of("early", Standings.number(figures.early()), "small budgets most"),
            List.of("late", Standings.number(figures.late()), "large budgets most"),
            List.of("peak", Standings.number(figures.peak()), "only the whole budget")),
        HALF);
  }

  private static Chart expectedBest(Standings standings, Standings.Figures figures) {
    Measure goal = standings.goal();
    List<@Nullable Double> found = new ArrayList<>();
    Double best = null;
    for (Trial trial : standings.trials()) {
      Double score = trial.result(goal);
      if (score != null && (best == null || goal.isBetter(score, best))) {
        best = score;
      }
      found.add(best);
    }
    return new Chart(
        new Chart.Axis("trials", false, List.of(), true),
        scoreAxis(standings),
        IntStream.rangeClosed(1, found.size()).mapToObj(k -> (double) k).toList(),
        List.of(
            new Chart.Series("expected", new ArrayList<>(figures.expectedBest()), Chart.Mark.LINE),
            new Chart.Series("this sweep", found, Chart.Mark.LINE)));
  }

  /** Trials without a result are drawn at the worst score, to show where they lie. */
  private static Chart scores(Standings standings, KeyRange range, Trial best) {
    Measure goal = standings.goal();
    Comparator<Trial> byValue = Comparator.comparingDouble(trial -> position(range, trial));
    List<Trial> trials = standings.trials().stream().sorted(byValue).toList();
    double worst = results(standings).getLast();
    List<@Nullable Double> scores = new ArrayList<>();
    List<@Nullable Double> top = new ArrayList<>();
    List<@Nullable Double> lost = new ArrayList<>();
    for (Trial trial : trials) {
      Double score = trial.result(goal);
      scores.add(score);
      top.add(trial.number() == best.number() ? score : null);
      lost.add(score == null ? worst : null);
    }
    List<Chart.Series> series = new ArrayList<>();
    series.add(new Chart.Series("trials", scores, Chart.Mark.DOTS));
    series.add(new Chart.Series("best", top, Chart.Mark.DOTS));
    if (scores.contains(null)) {
      series.add(new Chart.Series("no result", lost, Chart.Mark.RINGS));
    }
    return new Chart(
        axis(range),
        scoreAxis(standings),
        trials.stream().map(trial -> position(range, trial)).toList(),
        series);
  }

  private static double position(KeyRange range, Trial trial) {
    return range.position(trial.values().getOrDefault(range.key(), ""));
  }

  private static Chart.Axis axis(KeyRange range) {
    return switch (range) {
      case Choices choices -> new Chart.Axis(range.key(), false, choices.values(), true);
      case Interval interval ->
          new Chart.Axis(
              range.key() + (interval.unit() == Unit.NONE ? "" : " in " + interval.unit().symbol),
              interval.prior().logarithmic(),
              List.of(),
              interval.prior().whole());
    };
  }

  /** On a linear axis, one very bad trial would flatten all others. */
  private static Chart.Axis scoreAxis(Standings standings) {
    List<Double> results = results(standings);
    return Chart.Axis.of(
        standings.goal().label(),
        results.getFirst() > 0 && results.getLast() > 5 * results.getFirst());
  }

  /** The scores, the best first. */
  private static List<Double> results(Standings standings) {
    return standings.ranked().stream()
        .map(trial -> trial.result(standings.goal()))
        .filter(Objects::nonNull)
        .toList();
  }

  private static void trials(ChartPage page, Standings standings) {
    List<List<String>> table = standings.table();
    List<Trial> ranked = standings.ranked();
    for (int i = 0; i < table.size(); i++) {
      table.get(i).add(i == 0 ? "note" : ranked.get(i - 1).note());
    }
    table(page, "Trials", "The best first. `trials.csv` has all digits.", table, FULL);
  }

  private static void table(
      ChartPage page, String name, String about, List<List<String>> table, ChartPage.Width width) {
    page.table(name, about, table.getFirst(), table.subList(1, table.size()), width);
  }
}
