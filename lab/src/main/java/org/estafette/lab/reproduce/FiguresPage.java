package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.training.record.Chart;
import org.estafette.training.record.ChartPage;
import org.jspecify.annotations.Nullable;

/** The verdict, charts and tables as one page that works offline. */
final class FiguresPage {
  private FiguresPage() {}

  static String html(Experiment experiment, ExperimentResult findings, String how) {
    ChartPage page = new ChartPage(experiment.name(), List.of(experiment.about(), how));
    if (!findings.claims().isEmpty()) {
      page.table(
          "Verdict",
          findings.hold() ? "All claims hold." : "Not all claims hold.",
          List.of("", "claim", "measured"),
          findings.claims().stream()
              .map(claim -> List.of(claim.verdict(), claim.text(), claim.measured()))
              .toList(),
          ChartPage.Width.FULL);
    }
    for (ExperimentResult.Figure figure : findings.figures()) {
      page.chart(
          figure.title(),
          figure.y() + " against " + figure.x(),
          chart(figure),
          ChartPage.Width.FULL);
    }
    for (ExperimentResult.Table table : findings.tables()) {
      page.table(
          table.title(),
          "",
          table.columns(),
          table.rows().stream().map(row -> row.stream().map(TableCells::text).toList()).toList(),
          ChartPage.Width.SCROLLING);
    }
    return page.html();
  }

  /** All curves share their values of x, and have gaps where they have no point. */
  static Chart chart(ExperimentResult.Figure figure) {
    TreeSet<Double> xs = new TreeSet<>();
    figure.series().forEach(s -> xs.addAll(s.x()));
    List<Chart.Series> curves = new ArrayList<>();
    for (ExperimentResult.Series s : figure.series()) {
      Map<Double, Double> at = new HashMap<>();
      for (int i = 0; i < s.x().size(); i++) {
        at.put(s.x().get(i), s.y().get(i));
      }
      List<@Nullable Double> column = new ArrayList<>();
      for (double x : xs) {
        Double y = at.get(x);
        boolean drawn = y != null && Double.isFinite(y) && (!figure.logY() || y > 0);
        column.add(drawn ? y : null);
      }
      curves.add(new Chart.Series(s.name(), column, Chart.Mark.LINE));
    }
    return new Chart(
        Chart.Axis.of(figure.x(), figure.logX()),
        Chart.Axis.of(figure.y(), figure.logY()),
        List.copyOf(xs),
        curves);
  }
}
