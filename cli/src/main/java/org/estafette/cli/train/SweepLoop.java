package org.estafette.cli.train;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Failures;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.process.RunFailedException;
import org.estafette.notice.Notice;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.LongWait;
import org.estafette.training.sweep.SearchSpace;
import org.estafette.training.sweep.Standings;
import org.estafette.training.sweep.SweepFolder;
import org.estafette.training.sweep.SweepPlan;
import org.estafette.training.sweep.SweepReport;
import org.estafette.training.sweep.Trial;
import org.estafette.training.sweep.TrialInputs;

/** Runs and records the trials of a sweep that are missing from its folder. */
final class SweepLoop {
  private final SweepFolder folder;
  private final SweepPlan plan;
  private final SearchSpace space;
  private final List<Trial> trials;
  private final TrialRunner runner;
  private final SweepPrinter printer;
  private final Set<Notice> cautions = new HashSet<>();

  SweepLoop(SweepFolder folder, SweepPlan plan, PrintStream out) throws IOException {
    this.folder = folder;
    this.plan = plan;
    this.space = plan.space();
    this.trials = folder.trials();
    this.runner = new TrialRunner(folder, plan);
    this.printer = new SweepPrinter(folder, plan, out);
  }

  /**
   * Goes on until the budget is used up or a signal arrives.
   *
   * @param json whether to print the results as JSON, too
   * @return the exit status
   */
  int run(boolean json) throws IOException, InterruptedException {
    InterruptHandler.onFirst(runner::stop);
    printer.header(space, trials.size());
    TrialLock.take(folder.runs()).close();
    if (!trials.isEmpty()) {
      keepOnlyBest(trials);
      report().write();
    }
    try {
      if (hasMore()) {
        folder.discard(trials.size() + 1);
        checkInputs();
      }
      while (!runner.stopped() && hasMore()) {
        next();
      }
    } catch (TrialRunner.Obstacle e) {
      printer.unfinished();
      System.err.println(Failures.PREFIX + e.getMessage());
      if (trials.isEmpty()) {
        folder.abandon();
      } else {
        folder.discard(trials.size() + 1);
        printer.resumption();
      }
      return e.status;
    }
    folder.discard(trials.size() + 1);
    SweepReport report = report();
    if (!trials.isEmpty()) {
      report.write();
      printer.results(report);
    }
    if (json) {
      System.out.println(report.json());
    }
    if (hasMore()) {
      printer.resumption();
      return ExitStatus.INTERRUPTED.code();
    }
    if (report.standings().best().isEmpty()) {
      throw new RunFailedException(
          "no trial has finished (expected at least one); "
              + report.table()
              + " has the reasons, so try other ranges");
    }
    return ExitStatus.OK.code();
  }

  private boolean hasMore() {
    // Repetitions take no time, so time alone would never end a search of few combinations.
    boolean exhausted =
        !plan.real()
            && plan.budget().trials() == null
            && trials.stream().map(Trial::values).distinct().count() >= space.size();
    return !exhausted && plan.budget().allows(trials);
  }

  private void next() throws IOException, InterruptedException, TrialRunner.Obstacle {
    int number = trials.size() + 1;
    Map<String, String> values = space.values(number);
    printer.begins(number, values);
    // A simulation gives the same result again.
    Optional<Trial> same =
        trials.stream()
            .filter(t -> !plan.real() && t.values().equals(values))
            .filter(t -> t.state() != Trial.State.FAILED)
            .findFirst();
    Optional<Trial> ended =
        same.isPresent()
            ? same.map(t -> t.repeatedAs(number))
            : runner.run(number, values, watch(number, values));
    if (ended.isEmpty()) {
      printer.unfinished();
      return;
    }
    Trial trial = ended.get();
    checkScore(trial);
    checkInputs();
    List<Trial> candidates = standings().best().map(b -> List.of(b, trial)).orElse(List.of(trial));
    trials.add(trial);
    folder.record(trials);
    printer.ended(trial, standings().best().equals(ended));
    if (same.isEmpty()) {
      runner.cautions(number).stream()
          .filter(cautions::add)
          .map(Notice::indented)
          .forEach(printer::line);
      keepOnlyBest(candidates);
      report().write();
    }
  }

  /** A real trial may wait for other machines, and says so only in its own output. */
  private Runnable watch(int number, Map<String, String> values) {
    Path output = folder.output(number);
    LongWait wait =
        new LongWait(
            System::nanoTime, notice -> printer.interject(notice.indented(), number, values));
    return () -> {
      long recorded = folder.run(number).metrics().toFile().length();
      wait.working(
          recorded,
          plan.real() && recorded > 0
              ? "trial " + number + " to move on; " + output + " says what it is waiting for"
              : "");
    };
  }

  /** Compares the trial that is next in the list with the best one, which has kept its files. */
  private void checkInputs() throws IOException, TrialRunner.Obstacle {
    Optional<Trial> best = standings().best();
    try {
      if (best.isPresent()) {
        TrialInputs.check(folder.run(best.get().number()), folder.run(trials.size() + 1));
        TrialInputs.checkFunctions(folder, folder.run(best.get().number()));
      }
      TrialInputs.checkFunctions(folder, folder.run(trials.size() + 1));
    } catch (ConfigException e) {
      throw new TrialRunner.Obstacle(ExitStatus.USAGE.code(), String.valueOf(e.getMessage()));
    }
  }

  private void checkScore(Trial trial) throws TrialRunner.Obstacle {
    if (trial.state() == Trial.State.FINISHED
        && trial.result(plan.metric()) == null
        && standings().best().isEmpty()) {
      throw new TrialRunner.Obstacle(
          ExitStatus.USAGE.code(),
          "this run measures no "
              + plan.metric().label()
              + (trial.validationLoss() != null || trial.score() != null
                  ? " (expected --metric " + (trial.validationLoss() != null ? "loss)" : "score)")
                  : " (expected one with validation data, by which trials are ranked)"));
    }
  }

  /** However long the sweep, the disk holds the models of two trials: the best and the current. */
  private void keepOnlyBest(List<Trial> candidates) throws IOException {
    int best = standings().best().map(Trial::number).orElse(0);
    for (Trial trial : candidates) {
      if (trial.number() != best) {
        folder.shrink(trial.number());
      }
    }
  }

  private Standings standings() {
    return new Standings(space, plan.metric(), trials);
  }

  private SweepReport report() {
    return new SweepReport(folder, plan, standings());
  }
}
