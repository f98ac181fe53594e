package org.estafette.cli.train;

import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.cli.client.TextTable;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.sweep.SearchSpace;
import org.estafette.training.sweep.Standings;
import org.estafette.training.sweep.SweepFolder;
import org.estafette.training.sweep.SweepPlan;
import org.estafette.training.sweep.SweepReport;
import org.estafette.training.sweep.Trial;

/** What a sweep prints: its plan, a line for each trial, and the results. */
record SweepPrinter(SweepFolder folder, SweepPlan plan, PrintStream out) {
  private static final int MAX_ROWS = 30;

  void header(SearchSpace space, int done) {
    line("sweep", plan.describe());
    space.ranges().forEach(range -> line("range", range.key() + ": " + range.describe()));
    line("folder", folder.path() + " (trials/N.log has what trial N prints)");
    if (done > 0) {
      line("resumed", "after trial " + done);
    }
  }

  /** Begins a line, which {@link #ended} or {@link #unfinished} completes. */
  void begins(int number, Map<String, String> values) {
    out.printf(Locale.ROOT, "  %-9s %s: ", "trial " + number, settings(values));
    out.flush();
  }

  void ended(Trial trial, boolean best) {
    String result =
        trial.state() == Trial.State.FINISHED
            ? plan.metric() + " " + Standings.number(trial.result(plan.metric()))
            : trial.state().toString();
    String note =
        trial.note().isEmpty() ? NumberFormats.duration(trial.realSeconds()) : trial.note();
    out.println(result + " (" + note + ")" + (best ? ", the best so far" : ""));
  }

  /** Prints a line while a trial runs, and begins the trial's line again. */
  void interject(String line, int number, Map<String, String> values) {
    out.println("running");
    out.println(line);
    begins(number, values);
  }

  void unfinished() {
    out.println("stopped");
  }

  void results(SweepReport report) {
    Standings standings = report.standings();
    List<List<String>> table = standings.table();
    out.println();
    TextTable.aligned(table.subList(0, Math.min(table.size(), MAX_ROWS + 1)), 2)
        .forEach(row -> out.println("  " + row));
    if (table.size() > MAX_ROWS + 1) {
      out.println("  and " + (table.size() - MAX_ROWS - 1) + " more");
    }
    out.println();
    line("table", report.table().toString());
    line("report", report.page().toString());
    standings.tunability().ifPresent(figures -> line("tunable", figures.describe()));
    standings
        .best()
        .ifPresent(best -> {
          line("best", "trial " + best.number() + ": " + settings(best.values()));
          line("its run", folder.run(best.number()).path().toString());
          line("train it", SummaryPrinter.command("train", report.best()));
        });
  }

  void resumption() {
    line("resume", SummaryPrinter.command("sweep --resume --out", folder.path()));
  }

  void line(String text) {
    out.println(text);
  }

  private void line(String label, String text) {
    out.printf(Locale.ROOT, "  %-9s %s%n", label, text);
  }

  private static String settings(Map<String, String> values) {
    return values.entrySet().stream()
        .map(value -> value.getKey() + "=" + value.getValue())
        .collect(Collectors.joining(" "));
  }
}
