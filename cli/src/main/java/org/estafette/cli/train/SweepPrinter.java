package org.estafette.cli.train;

import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.estafette.cli.client.TextTable;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.sweep.Comparison;
import org.estafette.training.sweep.Design;
import org.estafette.training.sweep.Standings;
import org.estafette.training.sweep.SweepFolder;
import org.estafette.training.sweep.SweepPlan;
import org.estafette.training.sweep.SweepReport;
import org.estafette.training.sweep.Trial;

/** What a sweep prints: its plan, a line for each trial, and the results. */
record SweepPrinter(SweepFolder folder, SweepPlan plan, PrintStream out) {
  private static final int MAX_ROWS = 30;

  void header(int done) {
    line("sweep", plan.describe());
    plan.space().ranges().forEach(range -> line("range", range.key() + ": " + range.describe()));
    line("folder", folder.path() + " (trials/N.log has what trial N prints)");
    if (done > 0) {
      line("resumed", "after " + done + (done == 1 ? " trial" : " trials"));
    }
  }

  /** {@code secondsLeft} is 0 if no estimate is wanted. */
  void ended(Trial trial, Standings standings, double secondsLeft) {
    String result =
        trial.state() == Trial.State.FINISHED
            ? plan.metric() + " " + Standings.number(trial.result(plan.metric()))
            : trial.state().toString();
    String note =
        trial.note().isEmpty() ? NumberFormats.duration(trial.realSeconds()) : trial.note();
    boolean best = plan.experiment() == null && standings.best().equals(Optional.of(trial));
    String line = Design.inWords(trial.values()) + ": " + result + " (" + note + ")";
    if (secondsLeft > 0) {
      line += "; " + standings.trials().size() + " of " + plan.budget().trials();
      line += ", " + NumberFormats.roughDuration(secondsLeft) + " left";
    }
    line("trial " + trial.number(), line + (best ? "; the best so far" : ""));
  }

  void results(SweepReport report) {
    Standings standings = report.standings();
    Comparison comparison = report.comparison().filter(c -> c.seeds() > 0).orElse(null);
    if (comparison != null) {
      List<List<String>> table = comparison.table(false);
      table(table, table.getFirst().indexOf("verdict") + 1);
      out.println("  " + comparison.describe() + System.lineSeparator());
      line("table", folder.path().resolve("table.csv").toString());
      line("figure", folder.path().resolve("figure.svg").toString());
    } else if (plan.experiment() == null) {
      table(standings.table(), 2);
      line("table", report.table().toString());
      standings.tunability().ifPresent(figures -> line("tunable", figures.describe()));
      standings
          .best()
          .ifPresent(best -> {
            line("best", "trial " + best.number() + ": " + Design.inWords(best.values()));
            line("its run", folder.run(best.number()).path().toString());
          });
    }
    line("curves", folder.path().resolve("curves.csv").toString());
    line("report", report.page().toString());
    report
        .winner()
        .ifPresent(_ -> line("train it", SummaryPrinter.command("train", report.best())));
  }

  private void table(List<List<String>> table, int textColumns) {
    out.println();
    TextTable.aligned(table.subList(0, Math.min(table.size(), MAX_ROWS + 1)), textColumns)
        .forEach(row -> out.println("  " + row));
    if (table.size() > MAX_ROWS + 1) {
      out.println("  and " + (table.size() - MAX_ROWS - 1) + " more");
    }
    out.println();
  }

  void resumption() {
    line("resume", SummaryPrinter.command("sweep --resume --out", folder.path()));
  }

  void line(String text) {
    out.println(text);
  }

  void line(String label, String text) {
    out.printf(Locale.ROOT, "  %-9s %s%n", label, text);
  }
}
