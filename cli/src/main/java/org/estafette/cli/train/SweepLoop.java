package org.estafette.cli.train;

import java.io.IOException;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Failures;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.process.RunFailedException;
import org.estafette.device.Devices;
import org.estafette.device.ProcessMemory;
import org.estafette.notice.Notice;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.record.FolderContents;
import org.estafette.training.record.LongWait;
import org.estafette.training.record.RunFolder;
import org.estafette.training.sweep.Design;
import org.estafette.training.sweep.Standings;
import org.estafette.training.sweep.SweepFolder;
import org.estafette.training.sweep.SweepPlan;
import org.estafette.training.sweep.SweepReport;
import org.estafette.training.sweep.Trial;
import org.estafette.training.sweep.TrialInputs;

/** Runs and records the trials of a sweep that are missing from its folder. */
final class SweepLoop {
  private static final long POLL_MILLIS = 50;

  /** The report reads all curves, so it waits this many times as long as it took. */
  private static final int REPORT_PAUSE = 20;

  private final SweepFolder folder;
  private final SweepPlan plan;
  private final Design design;
  private final TrialRunner runner;
  private final SweepPrinter printer;
  private final LongWait wait;
  private final TrialSlots slots =
      new TrialSlots(ConfiguredThreads.processors(), ProcessMemory.available());
  private final NavigableMap<Integer, Trial> trials = new TreeMap<>();
  private final NavigableMap<Integer, Future<Optional<Trial>>> running = new TreeMap<>();
  private final Set<Notice> cautions = new HashSet<>();

  /** The seconds until the last trial ended, and when that was. */
  private double spent;

  private long counted = System.nanoTime();
  private long nextReport = System.nanoTime();

  SweepLoop(SweepFolder folder, SweepPlan plan, PrintStream out) throws IOException {
    this.folder = folder;
    this.plan = plan;
    this.design = plan.design();
    this.spent = folder.spent();
    this.runner = new TrialRunner(folder, plan);
    this.printer = new SweepPrinter(folder, plan, out);
    this.wait = new LongWait(System::nanoTime, notice -> printer.line(notice.indented()));
    folder.trials().stream()
        .filter(t -> !deservesAnotherTry(t))
        .forEach(t -> trials.put(t.number(), t));
  }

  /**
   * An experiment's settings were checked, so a refused trial only lacked something, such as the
   * class path. A real run that failed counts, since retrying until it succeeds would flatter it.
   */
  private boolean deservesAnotherTry(Trial trial) {
    return plan.experiment() != null
        && (trial.state() == Trial.State.REFUSED
            || (trial.state() == Trial.State.FAILED && !plan.real()));
  }

  /** Runs trials until the budget is used up or a signal arrives, and returns the exit status. */
  int run(boolean json) throws IOException, InterruptedException {
    InterruptHandler.onFirst(runner::stop);
    printer.header(trials.size());
    TrialLock.awaitAll(folder.runs());
    if (!trials.isEmpty()) {
      folder.record(ended());
      keepOnlyBest(ended());
      report().write();
    }
    folder.discardOthers(ended());
    try {
      runTrials();
    } catch (TrialRunner.Obstacle e) {
      System.err.println(Failures.PREFIX + e.getMessage());
      if (folder.trials().isEmpty()) {
        folder.abandon();
      } else {
        folder.discardOthers(ended());
        report().write();
        printer.resumption();
      }
      return e.status;
    }
    folder.discardOthers(ended());
    SweepReport report = report();
    if (!trials.isEmpty()) {
      report.write();
      printer.results(report);
    }
    if (json) {
      System.out.println(report.json());
    }
    if (runner.stopped() && allows(missing())) {
      printer.resumption();
      return ExitStatus.INTERRUPTED.code();
    }
    if (report.standings().best().isEmpty()) {
      throw new RunFailedException(
          "no trial has finished (expected at least one); "
              + report.table()
              + " has the reasons, so try other values");
    }
    return ExitStatus.OK.code();
  }

  private void runTrials() throws IOException, InterruptedException, TrialRunner.Obstacle {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      if (allows(missing())) {
        checkInputs(missing());
      }
      while (!running.isEmpty() || (!runner.stopped() && allows(missing()))) {
        for (int number : List.copyOf(running.keySet())) {
          collect(number);
        }
        if (!begin(threads)) {
          watch();
          Thread.sleep(POLL_MILLIS);
        }
      }
    } finally {
      if (!running.isEmpty()) {
        runner.stop();
      }
      threads.close();
    }
  }

  /** The first trial that has neither ended nor begun. */
  private int missing() {
    int number = 1;
    while (trials.containsKey(number) || running.containsKey(number)) {
      number++;
    }
    return number;
  }

  private boolean allows(int number) {
    // Repetitions take no time, so time alone would never end a search of few combinations.
    boolean exhausted =
        !plan.real()
            && plan.budget().trials() == null
            && trials.values().stream().map(Trial::values).distinct().count() >= design.size();
    return !exhausted && plan.budget().allows(number, spent);
  }

  /** Begins the next trial, if there is room for it. */
  private boolean begin(ExecutorService threads) throws IOException {
    int number = missing();
    if (runner.stopped() || running.size() >= slots.width() || !allows(number)) {
      return false;
    }
    // A simulation gives the same result again.
    Map<String, String> values = design.values(number);
    if (running.keySet().stream().map(design::values).anyMatch(values::equals)) {
      return false;
    }
    Optional<Trial> same =
        trials.values().stream()
            .filter(t -> !plan.real() && t.values().equals(values))
            .filter(t -> t.state() != Trial.State.FAILED)
            .findFirst();
    if (same.isPresent()) {
      record(same.get().repeatedAs(number));
    } else {
      int cores = slots.coresOfOne(left());
      running.put(number, threads.submit(() -> runner.run(number, cores)));
    }
    return true;
  }

  /** How many trials have not ended, at most. */
  private int left() {
    return Objects.requireNonNullElse(plan.budget().trials(), Integer.MAX_VALUE) - trials.size();
  }

  /** Records a trial if it has ended. */
  private void collect(int number) throws IOException, InterruptedException, TrialRunner.Obstacle {
    Future<Optional<Trial>> result = Objects.requireNonNull(running.get(number));
    boolean done = result.isDone();
    measure(number, done);
    if (!done) {
      return;
    }
    running.remove(number);
    Trial trial;
    try {
      trial = result.get().orElse(null);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case TrialRunner.Obstacle obstacle -> throw obstacle;
        case IOException failure -> throw failure;
        case null, default -> throw new IllegalStateException(e.getCause());
      }
    }
    if (trial == null) {
      return;
    }
    checkScore(trial);
    checkInputs(number);
    List<Trial> candidates =
        Stream.concat(standings().bestOfEach().stream(), Stream.of(trial)).toList();
    record(trial);
    runner.cautions(number).stream()
        .filter(cautions::add)
        .map(Notice::indented)
        .forEach(printer::line);
    keepOnlyBest(candidates);
    long began = System.nanoTime();
    if (began - nextReport >= 0) {
      report().write();
      nextReport = began + REPORT_PAUSE * (System.nanoTime() - began);
    }
  }

  private void record(Trial trial) throws IOException {
    folder.keepPoints(trial.number());
    trials.put(trial.number(), trial);
    folder.record(ended());
    spent += (System.nanoTime() - counted) / 1e9;
    counted = System.nanoTime();
    folder.spent(spent);
    double each = ended().stream().mapToDouble(Trial::realSeconds).sum() / trials.size();
    printer.ended(
        trial, standings(), plan.budget().seconds() == null ? each * left() / slots.width() : 0);
  }

  /** By its first validation after a step, a trial has about all of its memory. */
  private void measure(int number, boolean done) {
    slots.holds(runner.peak());
    if (plan.real() || slots.known()) {
      return;
    }
    RunFolder run = folder.run(number);
    try {
      if (FolderContents.load(run)
          .progress()
          .anyMatch(p -> p.tokens() > 0 && (done || p.hasValidation()))) {
        Processors device = ConfigReader.recorded(run.config()).device();
        boolean auto = device.names().equals("auto");
        slots.needs(
            device.threads(), auto ? !Devices.gpus().isEmpty() : !device.names().equals("cpu"));
        printer.line("at a time", slots.describe());
      }
    } catch (IOException | ConfigException e) {
      // The trial is writing or deleting these files, so they are read again later.
    }
  }

  /** A real trial may wait for other machines, and says so only in its own output. */
  private void watch() {
    if (!running.isEmpty()) {
      int number = running.firstKey();
      long recorded = folder.run(number).metrics().toFile().length();
      String what = "trial " + number + (plan.real() ? " to move on; see " : " to end; see ");
      Object progress = plan.real() ? recorded : trials.size();
      wait.working(progress, recorded == 0 ? "" : what + folder.output(number));
    }
  }

  /** Compares a trial that is not recorded yet with the best one, which has kept its files. */
  private void checkInputs(int number) throws IOException, TrialRunner.Obstacle {
    Optional<Trial> best = standings().best();
    try {
      if (best.isPresent()) {
        TrialInputs.check(folder.run(best.get().number()), folder.run(number));
        TrialInputs.checkFunctions(folder, folder.run(best.get().number()));
      }
      TrialInputs.checkFunctions(folder, folder.run(number));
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

  /** However long the sweep, the disk holds only the models of the best and the current trials. */
  private void keepOnlyBest(List<Trial> candidates) throws IOException {
    // The luckiest trial need not belong to the variant with the best mean, so each keeps one.
    List<Trial> best = standings().bestOfEach();
    for (Trial trial : candidates) {
      if (!best.contains(trial)) {
        folder.shrink(trial.number());
      }
    }
  }

  private List<Trial> ended() {
    return List.copyOf(trials.values());
  }

  private Standings standings() {
    return new Standings(design, plan.metric(), ended());
  }

  private SweepReport report() {
    return new SweepReport(folder, plan, standings());
  }
}
