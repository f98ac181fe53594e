package org.estafette.bench.finetune;

import java.util.Locale;

/** Prints the measurements and the goals in Markdown. */
final class Tables {
  private Tables() {}

  static void print(Results results) {
    head("", "tokens/s", "peak memory", "estimate", "");
    for (String row : results.with(Results.PEAK)) {
      if (!results.with(Results.LOSS).contains(row)) {
        line(
            row,
            cell("%.0f", results.get(row, Results.RATE)),
            gigabytes(results.get(row, Results.PEAK)),
            gigabytes(results.get(row, Results.ESTIMATE)),
            results.note(row));
      }
    }
    head("", "time", "peak memory", "estimate", "loss", "on its own base", "exact answers", "");
    for (String row : results.with(Results.LOSS)) {
      line(
          row,
          cell("%.0f s", results.get(row, Results.SECONDS)),
          gigabytes(results.get(row, Results.PEAK)),
          gigabytes(results.get(row, Results.ESTIMATE)),
          cell("%.4f", results.get(row, Results.LOSS)),
          cell("%.4f", results.get(row, Results.OWN_LOSS)),
          cell("%.0f", results.get(row, "exact")) + cell(" of %.0f", results.get(row, "questions")),
          results.note(row));
    }
    head("", "measured", "goal", "");
    for (Goal goal : new Goals(results).all()) {
      line(goal.what(), cell("%.3f", goal.measured()), goal.wanted(), goal.verdict());
    }
    System.out.println();
  }

  private static void head(String... columns) {
    System.out.println();
    line(columns);
    System.out.println("|---".repeat(columns.length) + "|");
  }

  private static void line(String... cells) {
    System.out.println("| " + String.join(" | ", cells) + " |");
  }

  private static String gigabytes(double bytes) {
    return cell("%.2f GB", bytes / 1e9);
  }

  private static String cell(String format, double value) {
    return Double.isNaN(value) ? "" : String.format(Locale.ROOT, format, value);
  }
}
