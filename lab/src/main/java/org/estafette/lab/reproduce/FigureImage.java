package org.estafette.lab.reproduce;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;

/**
 * A figure whose axes are both linear or both logarithmic as SVG, for pages that cannot run the
 * scripts of a chart.
 */
final class FigureImage {
  /** In pairs, for a curve and the one that it is compared with. */
  private static final List<String> COLOURS =
      List.of("#1f77b4", "#9ecae1", "#e6550d", "#fdae6b", "#31a354", "#a1d99b");

  private static final int LEFT = 60;
  private static final int RIGHT = 620;
  private static final int TOP = 40;
  private static final int BOTTOM = 310;

  /** From one multiple of a round step to another. */
  private record Axis(long first, long last, double step) {
    static Axis of(Figure figure, Function<Series, List<Double>> values) {
      DoubleSummaryStatistics all =
          figure.series().stream()
              .flatMap(series -> values.apply(series).stream())
              .mapToDouble(value -> value)
              .filter(Double::isFinite)
              .summaryStatistics();
      double rough = (all.getMax() > all.getMin() ? all.getMax() - all.getMin() : 1) / 8;
      double unit = Math.pow(10, Math.floor(Math.log10(rough)));
      double step = unit * (rough <= 2 * unit ? 2 : rough <= 5 * unit ? 5 : 10);
      if (figure.series().stream()
          .flatMap(s -> values.apply(s).stream())
          .allMatch(v -> v % 1 == 0)) {
        step = Math.max(1, step); // There is no half of a machine.
      }
      long first = all.getCount() == 0 ? 0 : (long) Math.floor(all.getMin() / step);
      return new Axis(first, Math.max(first + 1, (long) Math.ceil(all.getMax() / step)), step);
    }

    double place(double value, int from, int to) {
      return from + (to - from) * (value / step - first) / (last - first);
    }
  }

  private final StringBuilder svg = new StringBuilder();

  private FigureImage() {}

  static String svg(Figure figure) {
    if (!figure.logX()) {
      return new FigureImage().draw(figure, value -> value);
    }
    List<Series> series =
        figure.series().stream().map(s -> new Series(s.name(), log2(s.x()), log2(s.y()))).toList();
    return new FigureImage()
        .draw(
            new Figure(figure.title(), figure.x(), figure.y(), false, false, series),
            exponent -> Math.pow(2, exponent));
  }

  private static List<Double> log2(List<Double> values) {
    return values.stream().map(value -> Math.log(value) / Math.log(2)).toList();
  }

  private String draw(Figure figure, DoubleUnaryOperator label) {
    Axis x = Axis.of(figure, Series::x);
    Axis y = Axis.of(figure, Series::y);
    svg.append("<svg xmlns='http://www.w3.org/2000/svg' width='640' height='400'")
        .append(" font-family='sans-serif' font-size='13'>\n")
        .append("<rect width='640' height='400' fill='white'/>\n");
    text(LEFT, TOP - 18, "start", figure.title() + ": " + figure.y());
    text((LEFT + RIGHT) / 2.0, BOTTOM + 40, "middle", figure.x());
    for (long i = x.first(); i <= x.last(); i++) {
      text(
          x.place(i * x.step(), LEFT, RIGHT),
          BOTTOM + 20,
          "middle",
          TableCells.text(label.applyAsDouble(i * x.step())));
    }
    for (long i = y.first(); i <= y.last(); i++) {
      double at = y.place(i * y.step(), BOTTOM, TOP);
      line(point(LEFT, at) + point(RIGHT, at), "#e5e5e5", 1);
      text(LEFT - 8, at + 4, "end", TableCells.text(label.applyAsDouble(i * y.step())));
    }
    for (int s = 0; s < figure.series().size(); s++) {
      Series series = figure.series().get(s);
      StringBuilder points = new StringBuilder();
      for (int i = 0; i < series.x().size(); i++) {
        if (Double.isFinite(series.y().get(i))) {
          points.append(
              point(
                  x.place(series.x().get(i), LEFT, RIGHT),
                  y.place(series.y().get(i), BOTTOM, TOP)));
        }
      }
      String colour = COLOURS.get(s % COLOURS.size());
      int left = LEFT + 145 * (s % 4);
      int legend = BOTTOM + 62 + 18 * Math.floorDiv(s, 4);
      line(points.toString(), colour, 3);
      line(point(left, legend) + point(left + 20, legend), colour, 3);
      text(left + 26, legend + 4, "start", series.name());
    }
    return svg + "</svg>\n";
  }

  private static String point(double x, double y) {
    return String.format(Locale.ROOT, "%.1f,%.1f ", x, y);
  }

  private void line(String points, String colour, int width) {
    svg.append(
        String.format(
            Locale.ROOT,
            "<polyline points='%s' fill='none' stroke='%s' stroke-width='%d'/>\n",
            points.strip(),
            colour,
            width));
  }

  private void text(double x, double y, String anchor, String words) {
    svg.append(
        String.format(
            Locale.ROOT,
            "<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>\n",
            x,
            y,
            anchor,
            words.replace("&", "&amp;").replace("<", "&lt;")));
  }
}
