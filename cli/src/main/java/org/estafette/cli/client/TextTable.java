package org.estafette.cli.client;

import java.util.List;
import java.util.Locale;

/** Aligns cells for the terminal. */
public final class TextTable {
  private TextTable() {}

  /**
   * The lines of a table.
   *
   * @param rows of equal length, starting with the header
   * @param textColumns number of leading columns to align left; the others are aligned right
   */
  public static List<String> aligned(List<List<String>> rows, int textColumns) {
    int[] widths = new int[rows.getFirst().size()];
    rows.forEach(row -> {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    });
    return rows.stream()
        .map(row -> {
          StringBuilder line = new StringBuilder();
          for (int i = 0; i < widths.length; i++) {
            String format = i < textColumns ? "%-" + widths[i] + "s" : "%" + widths[i] + "s";
            line.append(i == 0 ? "" : "  ").append(String.format(Locale.ROOT, format, row.get(i)));
          }
          return line.toString().stripTrailing();
        })
        .toList();
  }
}
