package org.estafette.bench.seeds;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Every seed's curve as SVG, with a panel for each task and a colour for each method. */
final class SeedsChart {
  private static final List<String> COLOURS = List.of("#d55e00", "#0072b2", "#009e73", "#cc79a7");
  private static final int COLUMNS = 4;
  private static final int WIDTH = 190;
  private static final int HEIGHT = 140;
  private static final int GAP = 55;

  private final StringBuilder svg = new StringBuilder();
  private final List<String> methods;

  private SeedsChart(List<String> methods) {
    this.methods = methods;
  }

  static String of(Map<String, Map<String, List<Curve>>> tasks) {
    SeedsChart chart =
        new SeedsChart(
            tasks.values().stream().flatMap(task -> task.keySet().stream()).distinct().toList());
    chart.add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif'"
            + " font-size='12'><rect width='100%%' height='100%%' fill='#fff'/>",
        COLUMNS * (WIDTH + GAP), (tasks.size() / COLUMNS + 1) * (HEIGHT + GAP) + 5);
    int index = 0;
    for (var task : tasks.entrySet()) {
      chart.begin(index++);
      chart.panel(task.getKey(), task.getValue());
    }
    chart.begin(index);
    chart.add("<text y='20'>Held-out score of each seed</text>");
    for (String method : chart.methods) {
      chart.add(
          "<text y='%d' fill='%s'>%s</text>",
          44 + 20 * chart.methods.indexOf(method), chart.colour(method), method);
    }
    return chart.svg + "</g></svg>\n";
  }

  private void begin(int panel) {
    add(
        "<g transform='translate(%d %d)'>",
        30 + panel % COLUMNS * (WIDTH + GAP), 28 + panel / COLUMNS * (HEIGHT + GAP));
  }

  private void panel(String task, Map<String, List<Curve>> runs) {
    double most =
        runs.values().stream()
            .flatMap(List::stream)
            .mapToDouble(curve -> curve.answers().getLast())
            .max()
            .orElseThrow();
    add(
        "<text y='-9' font-weight='bold'>%s</text><path d='M0 0V%dH%d' fill='none' stroke='#888'/>",
        task, HEIGHT, WIDTH);
    add(
        "<g text-anchor='end'><text x='-5' y='5'>1</text><text x='-5' y='%d'>0</text><text x='%d'"
            + " y='%d'>%,.0f answers judged</text></g>",
        HEIGHT, WIDTH, HEIGHT + 15, most);
    runs.forEach((method, curves) ->
        curves.forEach(curve ->
            add(
                "<polyline fill='none' stroke='%s' opacity='.5' points='%s'/>",
                colour(method), points(curve, most))));
    add("</g>");
  }

  private static String points(Curve curve, double most) {
    return IntStream.range(0, curve.scores().size())
        .mapToObj(i ->
            Math.round(WIDTH * curve.answers().get(i) / most)
                + ","
                + Math.round(HEIGHT * (1 - curve.scores().get(i))))
        .collect(Collectors.joining(" "));
  }

  private String colour(String method) {
    return COLOURS.get(methods.indexOf(method) % COLOURS.size());
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
