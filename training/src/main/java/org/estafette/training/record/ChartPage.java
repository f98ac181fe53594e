package org.estafette.training.record;

import java.util.ArrayList;
import java.util.List;
import org.estafette.training.text.Json;

/**
 * Builds a page of tables and charts in the style of a {@link Report}, which works offline. All
 * text is escaped; in descriptions, `backticks` mark code.
 */
public final class ChartPage {
  /** How much of the page's width a card takes. */
  public enum Width {
    HALF("card"),
    FULL("card wide"),
    /** Lines of a table are not wrapped. */
    SCROLLING("card wide nowrap");

    private final String style;

    Width(String style) {
      this.style = style;
    }
  }

  private final String title;
  private final Html body = new Html();
  private final List<Chart> charts = new ArrayList<>();

  /** Begins a page with these lines below its title. */
  public ChartPage(String title, List<String> about) {
    this.title = title;
    body.raw("<header><div class=brand>").raw(Report.resource("logo.svg"));
    body.raw("Estafette</div><h1>").text(title).raw("</h1><div class=sub>");
    body.raw(String.join("<br>", about.stream().map(ChartPage::withCode).toList()));
    body.raw("</div></header><main><div class=grid>");
  }

  public void table(
      String name, String about, List<String> heads, List<List<String>> rows, Width width) {
    card(name, about, width);
    body.textTable(heads, rows).raw("</section>");
  }

  public void chart(String name, String about, Chart chart, Width width) {
    card(name, about, width);
    body.raw("<div class=chart data-figure=" + charts.size() + "></div></section>");
    charts.add(chart);
  }

  /** Adds a chart as a {@link ChartImage}, which can have bands. */
  public void image(String name, String about, Chart chart) {
    card(name, "", Width.HALF);
    body.raw(ChartImage.svg(about, chart)).raw("</section>");
  }

  public String html() {
    return Report.page(
        title,
        "figures.js",
        Json.line(charts).replace("<", "\\u003c"),
        body
            + "</div></main><footer>Written by Estafette. Charts by uPlot (MIT). Drag on a chart to"
            + " zoom, double-click to go back.</footer>");
  }

  private void card(String name, String about, Width width) {
    body.raw("<section class='" + width.style + "'><h2>").text(name).raw("</h2>");
    body.raw(about.isEmpty() ? "" : "<p>" + withCode(about) + "</p>");
  }

  private static String withCode(String text) {
    return Html.escape(text).replaceAll("`([^`]+)`", "<code>$1</code>");
  }
}
