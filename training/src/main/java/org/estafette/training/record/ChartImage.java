package org.estafette.training.record;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** A {@link Chart} of lines and bands as SVG, for papers and for pages that run no scripts. */
public final class ChartImage {
  /** As in report.css. */
  private static final List<String> COLOURS =
      List.of(
          "#2463d6", "#c2510f", "#0b8068", "#8446c4", "#c98a0a", "#0d8fb3", "#d1437f", "#69748a");

  /** A pattern for each round through the colours. */
  private static final List<String> DASHES = List.of("", "7 3", "2 2", "8 2 2 2");

  private static final int WIDTH = 640;
  private static final int LEFT = 60;
  private static final int RIGHT = 610;
  private static final int TOP = 40;
  private static final int BOTTOM = 330;

  /** From one multiple of a round step to another. A logarithmic one counts in powers of two. */
  private record Scale(long first, long last, double step, boolean log) {
    static Scale of(Stream<@Nullable Double> values, boolean log) {
      DoubleSummaryStatistics all =
          values
              .mapToDouble(value -> value == null ? Double.NaN : scaled(value, log))
              .filter(Double::isFinite)
              .summaryStatistics();
      double rough = (all.getMax() > all.getMin() ? all.getMax() - all.getMin() : 1) / 8;
      double unit = Math.pow(10, Math.floor(Math.log10(rough)));
      double step = unit * (rough <= unit ? 1 : rough <= 2 * unit ? 2 : rough <= 5 * unit ? 5 : 10);
      boolean counts = all.getMin() % 1 == 0 && all.getMax() % 1 == 0 && all.getSum() % 1 == 0;
      // There is no half of a machine, and only whole powers of two have short labels.
      if (counts || (log && all.getMax() - all.getMin() > 2)) {
        step = Math.max(1, step);
      }
      long first = all.getCount() == 0 ? 0 : (long) Math.floor(all.getMin() / step);
      return new Scale(
          first, Math.max(first + 1, (long) Math.ceil(all.getMax() / step)), step, log);
    }

    private static double scaled(double value, boolean log) {
      return log ? Math.log(value) / Math.log(2) : value;
    }

    double tick(long i) {
      return log ? Math.pow(2, i * step) : i * step;
    }

    double place(double value, int from, int to) {
      return from + (to - from) * (scaled(value, log) / step - first) / (last - first);
    }
  }

  private final StringBuilder svg = new StringBuilder();
  private final Chart chart;
  private final Scale x;
  private final Scale y;

  private ChartImage(Chart chart) {
    this.chart = chart;
    this.x = Scale.of(chart.at().stream(), chart.x().log());
    this.y =
        Scale.of(
            chart.series().stream()
                .flatMap(s -> Stream.of(s.y(), s.low(), s.high()))
                .flatMap(List::stream),
            chart.y().log());
  }

  /** The whole file. All text is escaped. */
  public static String svg(String title, Chart chart) {
    return new ChartImage(chart).draw(title);
  }

  private String draw(String title) {
    text(LEFT, TOP - 18, "start", title);
    text((LEFT + RIGHT) / 2.0, BOTTOM + 40, "middle", chart.x().label());
    for (long i = x.first(); i <= x.last(); i++) {
      text(x.place(x.tick(i), LEFT, RIGHT), BOTTOM + 20, "middle", label(x.tick(i)));
    }
    for (long i = y.first(); i <= y.last(); i++) {
      double at = y.place(y.tick(i), BOTTOM, TOP);
      line(List.of(point(LEFT, at), point(RIGHT, at)), "#e5e5e5", 1, "");
      text(LEFT - 8, at + 4, "end", label(y.tick(i)));
    }
    int left = LEFT;
    int legend = BOTTOM + 62;
    for (int s = 0; s < chart.series().size(); s++) {
      Chart.Series series = chart.series().get(s);
      String colour = COLOURS.get(s % COLOURS.size());
      String dashes = DASHES.get(s / COLOURS.size() % DASHES.size());
      List<String> band = points(series.low());
      band.addAll(points(series.high()).reversed());
      if (!band.isEmpty()) {
        svg.append("<polygon points='" + String.join(" ", band) + "' fill='" + colour)
            .append("' fill-opacity='.2'/>\n");
      }
      line(points(series.y()), colour, 2, dashes);
      int width = 44 + 7 * series.name().length();
      if (left > LEFT && left + width > WIDTH) {
        left = LEFT;
        legend += 18;
      }
      line(List.of(point(left, legend), point(left + 20, legend)), colour, 3, dashes);
      text(left + 26, legend + 4, "start", series.name());
      left += width;
    }
    return Texts.format(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' width='%d'"
            + " style='max-width:100%%' font-family='sans-serif' font-size='13'>\n"
            + "<rect width='100%%' height='100%%' fill='white'/>\n%s</svg>\n",
        WIDTH, legend + 18, WIDTH, svg);
  }

  private List<String> points(List<@Nullable Double> values) {
    List<String> points = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      Double value = values.get(i);
      double across = x.place(chart.at().get(i), LEFT, RIGHT);
      double up = value == null ? Double.NaN : y.place(value, BOTTOM, TOP);
      if (Double.isFinite(across + up)) {
        points.add(point(across, up));
      }
    }
    return points;
  }

  private static String label(double value) {
    BigDecimal rounded = new BigDecimal(value, new MathContext(5)).stripTrailingZeros();
    return rounded.toPlainString().length() > 7 ? rounded.toString() : rounded.toPlainString();
  }

  private static String point(double x, double y) {
    return Texts.format("%.1f,%.1f", x, y);
  }

  private void line(List<String> points, String colour, int width, String dashes) {
    if (points.size() == 1) {
      // A line through one point would be invisible.
      svg.append("<circle r='4' transform='translate(" + points.getFirst() + ")' fill='" + colour)
          .append("'/>\n");
    }
    svg.append("<polyline points='" + String.join(" ", points) + "' fill='none' stroke='" + colour)
        .append(dashes.isEmpty() ? "" : "' stroke-dasharray='" + dashes)
        .append("' stroke-width='" + width + "'/>\n");
  }

  private void text(double x, double y, String anchor, String words) {
    svg.append(
        Texts.format(
            "<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>\n",
            x, y, anchor, Html.escape(words)));
  }
}
