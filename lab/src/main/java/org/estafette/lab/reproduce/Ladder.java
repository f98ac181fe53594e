package org.estafette.lab.reproduce;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.Progress;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.reproduce.LinkCase.Line;
import org.estafette.lab.reproduce.LinkRuns.Speedups;
import org.jspecify.annotations.Nullable;

/**
 * The speedup of four machines by the size of the model, with 20 tokens for each parameter. Only
 * the smallest model has three seeds, since a run of the largest takes eighty times as long.
 */
final class Ladder implements LongExperiment {

  private static final PublishedMethod RIVAL = PublishedMethod.STREAMING_DILOCO;
  private static final String RATE = "inner.rate";

  /**
   * The length at which the lone machine is tuned, as a power of √2. It is near the crowd's gain.
   */
  private static final int TUNED_LENGTH = 1;

  /** The lone machine's batch and rate are searched for so many of the smallest models. */
  private static final int SEARCHED_SIZES = 2;

  /** Twice the crowd's time. In a longer run at the top, the default text would repeat. */
  private static final int LONGEST = 2;

  /** A size, with the lone machine's best setting. */
  private record Rung(Workload work, BatchAndRate best, List<Long> seeds) {

    Future<Speedups> measure(LinkRuns runs, Line line, Supplier<Map<String, String>> method) {
      return runs.measure(on(line), method, alone(runs), seeds);
    }

    LinkCase on(Line line) {
      return new LinkCase(LinkCase.FOUR, line, work);
    }

    LoneMachine alone(LinkRuns runs) {
      return new LoneMachine(runs, work, LONGEST, _ -> best);
    }
  }

  /** A method on a line, from the smallest size to the largest. */
  private record Curve(Line line, String method, List<Future<Speedups>> rungs) {

    Speedups at(int rung) {
      return VirtualRun.await(rungs.get(rung));
    }
  }

  private final String text;
  private final @Nullable Path folder;

  Ladder(String text) {
    this(text, null);
  }

  private Ladder(String text, @Nullable Path folder) {
    this.text = text;
    this.folder = folder;
  }

  @Override
  public Experiment keepingRunsIn(Path other) {
    return new Ladder(text, other);
  }

  @Override
  public String name() {
    return "ladder";
  }

  @Override
  public String about() {
    return "Four unequal machines gain no less with a larger model that they train for longer.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    try (LinkRuns runs = new LinkRuns(text, effort, progress, folder)) {
      List<Rung> rungs = rungs(runs, effort.quick() ? List.of(16, 32) : List.of(64, 128, 240));
      List<Curve> curves = new ArrayList<>();
      for (Line line :
          effort.quick() ? List.of(Line.OFFICE) : List.of(Line.OFFICE, Line.GIGABIT, Line.HOME)) {
        curves.add(
            new Curve(
                line,
                "the default",
                rungs.stream().map(rung -> rung.measure(runs, line, Map::of)).toList()));
      }
      if (!effort.quick()) {
        curves.add(rival(runs, rungs, Line.OFFICE));
      }
      double bottom = curves.getFirst().at(0).mean();
      double top = curves.getFirst().at(rungs.size() - 1).mean();
      Claim claim =
          Claim.ofGoal(
              "on 100 Mbit/s, the largest model gains no less than the smallest",
              top >= bottom,
              "%.2f against %.2f",
              top,
              bottom);
      return new ExperimentResult(
          List.of(claim), List.of(table(rungs, curves)), List.of(figure(rungs, curves)));
    }
  }

  /**
   * A search begins at twice the best batch of the size before, and a lower rate. For the largest
   * model it would take hours, so there the lone machine has the crowd's batch and the best rate of
   * the size before.
   */
  private static List<Rung> rungs(LinkRuns runs, List<Integer> widths) {
    List<Rung> rungs = new ArrayList<>();
    BatchAndRate best = new BatchAndRate(8, -1);
    for (int i = 0; i < widths.size(); i++) {
      Workload work = Workload.computeOptimal(LinkCase.FOUR, widths.get(i), 8 << i);
      BatchAndRate from = new BatchAndRate(2 * best.batch(), best.level() - 1);
      best =
          i < SEARCHED_SIZES
              ? LoneMachine.search(runs, work, TUNED_LENGTH, from)
              : new BatchAndRate(work.batch(), best.level());
      rungs.add(new Rung(work, best, i == 0 ? runs.seeds() : runs.seeds().subList(0, 1)));
    }
    return rungs;
  }

  /**
   * It is tuned on the smallest model. From there, its rate follows the lone machine's best one.
   */
  private static Curve rival(LinkRuns runs, List<Rung> rungs, Line line) {
    Rung bottom = rungs.getFirst();
    Future<Speedups> tuned =
        bottom.measure(runs, line, () -> RIVAL.tune(bottom.on(line), runs, bottom.alone(runs)));
    Function<Rung, Future<Speedups>> scaled =
        rung ->
            rung.measure(
                runs,
                line,
                () -> {
                  Map<String, String> settings = new HashMap<>(VirtualRun.await(tuned).settings());
                  double factor = rung.best().rate() / bottom.best().rate();
                  settings.computeIfPresent(
                      RATE,
                      (_, rate) ->
                          String.format(Locale.ROOT, "%.2g", factor * Double.parseDouble(rate)));
                  return settings;
                });
    return new Curve(
        line,
        RIVAL.title,
        Stream.concat(Stream.of(tuned), rungs.stream().skip(1).map(scaled)).toList());
  }

  private static Table table(List<Rung> rungs, List<Curve> curves) {
    List<List<Object>> rows = new ArrayList<>();
    for (Curve curve : curves) {
      for (int i = 0; i < rungs.size(); i++) {
        Rung rung = rungs.get(i);
        Speedups speedups = curve.at(i);
        rows.add(
            List.of(
                curve.line().toString(),
                curve.method(),
                rung.work().toString(),
                speedups.mean(),
                speedups.toString(),
                rung.best().toString(),
                speedups.settings().isEmpty()
                    ? ""
                    : RIVAL.describe(rung.on(curve.line()), speedups.settings())));
      }
    }
    return new Table(
        "ladder",
        "The speedup over the fastest machine alone, which runs for at most twice as long",
        List.of(
            "Mbit/s up and down",
            "method",
            "model",
            "speedup",
            "each seed",
            "the lone machine",
            "tuned settings"),
        rows);
  }

  private static Figure figure(List<Rung> rungs, List<Curve> curves) {
    List<Double> sizes = rungs.stream().map(rung -> rung.work().parameters() / 1e6).toList();
    return new Figure(
        "Four simulated machines, 20 tokens for each parameter",
        "millions of parameters; " + RIVAL.title + " has " + Line.OFFICE + " Mbit/s",
        "speedup over the fastest",
        false,
        false,
        curves.stream()
            .map(curve ->
                new Series(
                    curve.method().equals(RIVAL.title) ? RIVAL.title : curve.line() + " Mbit/s",
                    sizes,
                    IntStream.range(0, rungs.size()).mapToObj(i -> curve.at(i).mean()).toList()))
            .toList());
  }
}
