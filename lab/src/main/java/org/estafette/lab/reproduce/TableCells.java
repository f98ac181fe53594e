package org.estafette.lab.reproduce;

import java.util.Locale;
import org.estafette.notice.Texts;

/** Formats the cells of a table. */
final class TableCells {
  private TableCells() {}

  /** For readers: three or four significant digits. */
  static String text(Object cell) {
    if (!(cell instanceof Double d)) {
      return cell.toString();
    }
    if (d.isNaN()) {
      return "–";
    }
    if (d == Math.rint(d) && Math.abs(d) < 1e9) {
      return Long.toString(d.longValue());
    }
    double size = Math.abs(d);
    return size >= 1e-3 && size < 1e5
        ? String.format(Locale.ROOT, size >= 100 ? "%.1f" : "%.4f", d).replaceFirst("\\.?0*$", "")
        : Texts.format("%.2e", d);
  }

  /** For programs: all digits; empty for NaN. */
  static String csv(Object cell) {
    if (cell instanceof Double d && d.isNaN()) {
      return "";
    }
    String text = cell.toString();
    return text.contains(",") || text.contains("\"") || text.contains("\n")
        ? '"' + text.replace("\"", "\"\"") + '"'
        : text;
  }
}
