package org.estafette.bench.finetune;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.Locale;

/** Prints the measurements in Markdown. */
public final class Tables {
  private Tables() {}

  static void print(Results results) {
    head("", "tokens/s", "peak memory", "estimate", "");
    for (String row : results.with(Results.PEAK)) {
      if (!results.with(Results.LOSS).contains(row)) {
        line(
            row,
            speed(results, row),
            gigabytes(results.get(row, Results.PEAK)),
            gigabytes(results.get(row, Results.ESTIMATE)),
            results.note(row));
      }
    }
    head("", "time", "peak memory", "estimate", "loss", "on its own base", "exact answers", "");
    for (String row : results.with(Results.LOSS)) {
      line(
          row,
          cell("%.0f s", results.get(row, Results.SECONDS)) + spread(results, row, "%.0f"),
          gigabytes(results.get(row, Results.PEAK)),
          gigabytes(results.get(row, Results.ESTIMATE)),
          cell("%.4f", results.get(row, Results.LOSS)),
          cell("%.4f", results.get(row, Results.OWN_LOSS)),
          cell("%.0f", results.get(row, "exact")) + cell(" of %.0f", results.get(row, "questions")),
          results.note(row));
    }
    System.out.println();
  }

  /** Empty for a row without a speed, whose repeats are times. */
  private static String speed(Results results, String row) {
    double rate = results.get(row, Results.RATE);
    String format = rate < 10 ? "%.1f" : "%.0f";
    return Double.isNaN(rate) ? "" : cell(format, rate) + spread(results, row, format);
  }

  private static String spread(Results results, String row, String format) {
    DoubleSummaryStatistics all =
        Arrays.stream(results.series(row, Results.REPEATS)).summaryStatistics();
    return all.getCount() == 0
        ? ""
        : " (" + cell(format, all.getMin()) + " to " + cell(format, all.getMax()) + ")";
  }

  public static void head(String... columns) {
    System.out.println();
    line(columns);
    System.out.println("|---".repeat(columns.length) + "|");
  }

  public static void line(String... cells) {
    System.out.println("| " + String.join(" | ", cells) + " |");
  }

  public static String gigabytes(double bytes) {
    return cell("%.2f GB", bytes / 1e9);
  }

  /** Empty for a figure that was not measured. */
  public static String cell(String format, double value) {
    return Double.isNaN(value) ? "" : String.format(Locale.ROOT, format, value);
  }
}
