package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.reproduce.SpeedupCase.Machines;

/**
 * The speedup from several workers: the time that a single worker needs to reach their final
 * validation loss, divided by their time. Runs use the defaults; the single worker uses the best of
 * several learning rates.
 */
final class Speedup implements Experiment {
  private static final double[] ADAM_RATES = {0.0015, 0.003, 0.006};

  /** The minimum speedup expected in these cases. */
  private static final Map<String, Double> GOALS =
      Map.of(
          "async, 2 workers, equal", 1.7,
          "async, 4 workers, equal", 2.6,
          "async, 8 workers, equal", 4.0,
          "async, 4 workers, unequal", 1.8,
          "relay chain, 4 workers, equal", 2.2,
          "gossip, 4 workers, equal", 2.2);

  private final GptTask task;
  private final boolean large;
  private final int seeds;

  /**
   * @param large whether runs take so long that only four asynchronous workers are compared
   * @param seeds how often all runs are repeated, except with {@code --quick}
   */
  Speedup(GptTask task, boolean large, int seeds) {
    this.task = task;
    this.large = large;
    this.seeds = seeds;
  }

  @Override
  public String name() {
    return large ? "speedup-large" : "speedup";
  }

  @Override
  public String about() {
    return large
        ? "The speedup of four workers for the GPT of conf/shakespeare.conf; takes much longer."
        : "How much sooner 2, 4 and 8 workers reach a loss than the fastest of them alone, with the"
            + " defaults of every strategy.";
  }

  private List<SpeedupCase> cases(boolean quick) {
    if (large) {
      return List.of(
          SpeedupCase.async(4, Machines.EQUAL),
          SpeedupCase.delayedNesterov(4, Machines.EQUAL),
          SpeedupCase.bound(4, Machines.EQUAL));
    }
    List<SpeedupCase> cases = new ArrayList<>();
    for (Machines machines : Machines.values()) {
      for (int workers : quick ? List.of(4) : List.of(2, 4, 8)) {
        cases.addAll(SpeedupCase.strategies(workers, machines));
        if (machines != Machines.SLOW_LINKS) {
          cases.add(SpeedupCase.bound(workers, machines));
          if (workers == 4) {
            cases.add(SpeedupCase.delayedNesterov(workers, machines));
          }
        }
      }
    }
    return cases;
  }

  /** All runs of one seed. */
  private record Trial(Baseline alone, VirtualRun adam, Map<SpeedupCase, VirtualRun> runs) {
    VirtualRun run(SpeedupCase of) {
      return Objects.requireNonNull(runs.get(of));
    }

    double speedup(VirtualRun run) {
      return alone.secondsTo(run.loss()) / run.seconds();
    }
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    List<SpeedupCase> cases = cases(effort.quick());
    List<Trial> trials = new ArrayList<>();
    try (ExecutorService pool =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      for (int i = 1; i <= (effort.quick() ? 1 : seeds); i++) {
        trials.add(trial(cases, effort.seed() + i, pool, progress));
      }
    }
    return new ExperimentResult(
        claims(cases, trials),
        List.of(table(cases, trials), baselines(trials)),
        List.of(figure(trials.getFirst())));
  }

  private Trial trial(List<SpeedupCase> cases, long seed, ExecutorService pool, Progress progress) {
    List<Future<VirtualRun>> muon = new ArrayList<>();
    int maxWorkers = cases.stream().mapToInt(SpeedupCase::workers).max().orElseThrow();
    double[] lengths =
        large
            ? new double[] {0.3, 1, 2.5, 3.5}
            : maxWorkers > 4
                ? new double[] {0.25, 0.5, 1, 2, 3, 6}
                : new double[] {0.25, 0.5, 1, 2, 4};
    for (double length : lengths) {
      for (double rate : rates(length)) {
        muon.add(pool.submit(() -> alone("Muon", rate, length, seed, Map.of())));
      }
    }
    List<Future<VirtualRun>> adam = new ArrayList<>();
    for (double rate : ADAM_RATES) {
      adam.add(
          pool.submit(() -> alone("AdamW", rate, 1, seed, Map.of("inner.optimizer", "adamw"))));
    }
    Map<SpeedupCase, Future<VirtualRun>> started = new LinkedHashMap<>();
    cases.forEach(c -> started.put(c, pool.submit(() -> c.train(task, seed))));

    Baseline alone = new Baseline();
    for (Future<VirtualRun> future : muon) {
      VirtualRun run = VirtualRun.await(future);
      alone.add(run);
      progress.line(run.curve().name() + ": " + run);
    }
    Trial trial =
        new Trial(
            alone,
            adam.stream()
                .map(VirtualRun::await)
                .min(Comparator.comparingDouble(VirtualRun::loss))
                .orElseThrow(),
            new LinkedHashMap<>());
    started.forEach((c, future) -> {
      VirtualRun run = VirtualRun.await(future);
      trial.runs().put(c, run);
      progress.line(String.format(Locale.ROOT, "%s: %s, speedup %.2f", c, run, trial.speedup(run)));
    });
    return trial;
  }

  /** Muon's rates to try. The best one falls with the square root of width and steps. */
  private double[] rates(double length) {
    double centre = 2.8 / Math.sqrt(task.width() * length * task.steps());
    DoubleStream factors = large ? DoubleStream.of(0.9, 1.4) : DoubleStream.of(0.7, 1, 1.4);
    return factors.map(factor -> Math.round(1e4 * factor * centre) / 1e4).toArray();
  }

  private VirtualRun alone(
      String optimizer, double rate, double length, long seed, Map<String, String> settings)
      throws UnreadableDataException {
    Map<String, String> all = new LinkedHashMap<>(settings);
    all.put("inner.rate", Double.toString(rate));
    if (length != 1) {
      all.put("evaluation.every", "1"); // Its curve is not shown.
    }
    return task.train("1 worker, " + optimizer + " at " + rate, 1, length, seed, all);
  }

  /** The single-worker run that is closest in duration to the others. */
  private VirtualRun equallyLong(Trial trial) {
    return Collections.min(
        trial.alone().runs(),
        Comparator.comparingDouble(run -> Math.abs(run.seconds() - task.steps())));
  }

  private static DoubleSummaryStatistics over(List<Trial> trials, ToDoubleFunction<Trial> value) {
    return trials.stream().mapToDouble(value).summaryStatistics();
  }

  private Table table(List<SpeedupCase> cases, List<Trial> trials) {
    List<List<Object>> rows = new ArrayList<>();
    for (SpeedupCase c : cases) {
      DoubleSummaryStatistics speedup = over(trials, t -> t.speedup(t.run(c)));
      rows.add(
          List.of(
              c.name(),
              c.workers(),
              c.machines().toString(),
              over(trials, t -> t.run(c).loss()).getAverage(),
              over(trials, t -> t.run(c).seconds()).getAverage(),
              over(trials, t -> t.run(c).secondsTo(t.adam().loss())).getAverage(),
              over(trials, t -> t.run(c).secondsTo(equallyLong(t).loss())).getAverage(),
              speedup.getAverage(),
              speedup.getMin(),
              speedup.getMax()));
    }
    return new Table(
        "speedup",
        task
            + "; "
            + (trials.size() == 1 ? "one seed" : "means of " + trials.size() + " seeds")
            + ", time in steps of the fastest worker",
        List.of(
            "strategy",
            "workers",
            "machines",
            "loss",
            "time",
            "time to the loss of AdamW alone",
            "time to the loss of Muon alone",
            "speedup",
            "min",
            "max"),
        rows);
  }

  private static Table baselines(List<Trial> trials) {
    List<List<Object>> rows = new ArrayList<>();
    for (int i = 0; i < trials.size(); i++) {
      List<VirtualRun> runs = new ArrayList<>(trials.get(i).alone().runs());
      runs.add(trials.get(i).adam());
      for (VirtualRun run : runs) {
        rows.add(List.of(i + 1, run.curve().name(), run.seconds(), run.loss()));
      }
    }
    return new Table(
        "alone",
        "The fastest worker alone, at its best learning rate; speedups are not extrapolated beyond"
            + " its shortest and longest run",
        List.of("trial", "run", "time", "loss"),
        rows);
  }

  private Figure figure(Trial trial) {
    List<Series> curves = new ArrayList<>(List.of(equallyLong(trial).curve()));
    trial
        .runs()
        .forEach((c, run) -> {
          if (c.equals(SpeedupCase.async(c.workers(), Machines.EQUAL))) {
            curves.add(run.curve());
          }
        });
    return new Figure(
        "Equally fast workers, strategy async",
        "time in steps of a worker",
        "validation loss in nats per byte",
        false,
        false,
        curves);
  }

  private static List<Claim> claims(List<SpeedupCase> cases, List<Trial> trials) {
    List<Claim> claims = new ArrayList<>();
    double muon = over(trials, t -> t.speedup(t.adam())).getAverage();
    claims.add(
        Claim.ofGoal(
            "Muon reaches the loss of AdamW at its best rate in at most 0.75 of its steps",
            muon <= 0.75,
            "%.2f",
            muon));
    ToDoubleFunction<SpeedupCase> speedups =
        c -> over(trials, t -> t.speedup(t.run(c))).getAverage();
    for (SpeedupCase c : cases) {
      Double goal = GOALS.get(c.toString());
      if (goal != null) {
        double speedup = speedups.applyAsDouble(c);
        claims.add(
            Claim.ofGoal(c + ": a speedup of at least " + goal, speedup >= goal, "%.2f", speedup));
      }
    }
    SpeedupCase worst =
        cases.stream()
            .filter(c -> !c.name().equals(SpeedupCase.DELAYED_NESTEROV))
            .min(Comparator.comparingDouble(speedups))
            .orElseThrow();
    double minSpeedup = speedups.applyAsDouble(worst);
    claims.add(
        Claim.ofGoal(
            "no strategy is slower with several workers than with the fastest alone",
            minSpeedup >= 1,
            "at worst %.2f (%s)",
            minSpeedup,
            worst));
    return claims;
  }
}
