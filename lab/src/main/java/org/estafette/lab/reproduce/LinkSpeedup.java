package org.estafette.lab.reproduce;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.estafette.Progress;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.reproduce.LinkCase.Line;
import org.jspecify.annotations.Nullable;

/** The speedup of unequal machines by the bandwidth of their lines. */
final class LinkSpeedup implements LongExperiment {

  private static final double LEAST_SPEEDUP = 0.95;
  private static final double MOST_ERROR = 0.03;
  private static final List<Line> LINES = List.of(Line.HOME, Line.OFFICE, Line.GIGABIT);

  /** How the updates travel. */
  private enum Way {
    DEFAULT("the default"),
    RENTED("a rented coordinator"),
    RIVAL(PublishedMethod.STREAMING_DILOCO.title);

    final String title;

    Way(String title) {
      this.title = title;
    }

    Map<String, String> settings(LinkCase links, LinkRuns runs, LoneMachine alone) {
      return switch (this) {
        case DEFAULT -> Map.of();
        // It has a gigabit and no worker, so the fastest machine needs its own line too.
        case RENTED ->
            Map.of(
                "simulation.lines.first-beside", "false",
                "simulation.lines.coordinator-upload", "125000000",
                "simulation.lines.coordinator-download", "125000000");
        case RIVAL -> PublishedMethod.STREAMING_DILOCO.tune(links, runs, alone);
      };
    }
  }

  private record Row(LinkCase links, Way way) {
    @Override
    public String toString() {
      return links + ", " + way.title;
    }
  }

  private final String text;
  private final @Nullable Path folder;

  LinkSpeedup(String text) {
    this(text, null);
  }

  private LinkSpeedup(String text, @Nullable Path folder) {
    this.text = text;
    this.folder = folder;
  }

  @Override
  public Experiment keepingRunsIn(Path other) {
    return new LinkSpeedup(text, other);
  }

  @Override
  public String name() {
    return "links";
  }

  @Override
  public String about() {
    return "How much sooner unequal machines with one line each reach a loss than the fastest"
        + " alone.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    Workload usual = Workload.tiny(effort.quick() ? 250 : 1000);
    Map<Row, LinkRuns.Speedups> results = new LinkedHashMap<>();
    List<Claim> claims = new ArrayList<>();
    try (LinkRuns runs = new LinkRuns(text, effort, progress, folder)) {
      Map<Workload, LoneMachine> alone = new HashMap<>();
      Map<Row, Future<LinkRuns.Speedups>> started = new LinkedHashMap<>();
      for (Row row : rows(usual, effort.quick())) {
        LoneMachine lone =
            alone.computeIfAbsent(row.links().work(), work -> LoneMachine.tuned(runs, work));
        started.put(
            row,
            runs.measure(
                row.links(),
                () -> row.way().settings(row.links(), runs, lone),
                lone,
                runs.seeds()));
      }
      started.forEach((row, future) -> results.put(row, VirtualRun.await(future)));
      claims.add(neverWorse(results));
      if (!effort.quick()) {
        goals(usual)
            .forEach((row, goal) -> {
              double mean = mean(results, row);
              claims.add(Claim.ofGoal(row + ": " + goal, mean >= goal, "%.2f", mean));
            });
        double error = Objects.requireNonNull(alone.get(usual)).error(runs.seeds());
        claims.add(
            Claim.ofGoal(
                "interpolating the lone machine's time errs by less than 3 %",
                error < MOST_ERROR, "at most %.1f %%", 100 * error));
      }
    }
    return new ExperimentResult(claims, List.of(table(results)), List.of(figure(usual, results)));
  }

  private static Set<Row> rows(Workload usual, boolean quick) {
    Set<Row> rows = new LinkedHashSet<>();
    for (Crowd crowd : quick ? List.of(LinkCase.FOUR) : List.of(LinkCase.FOUR, LinkCase.SIXTEEN)) {
      for (Line line : LINES.reversed()) {
        LinkCase links = new LinkCase(crowd, line, usual);
        rows.add(new Row(links, Way.DEFAULT));
        rows.add(new Row(links.asGuests(), Way.DEFAULT));
        if (!quick && crowd.equals(LinkCase.FOUR)) {
          rows.add(new Row(links, Way.RIVAL));
        }
        if (!quick && line.equals(Line.HOME)) {
          rows.add(new Row(links.asGuests(), Way.RENTED));
        }
      }
    }
    if (!quick) {
      rows.add(new Row(longAtHome(), Way.DEFAULT));
      rows.add(new Row(longAtHome().asGuests(), Way.DEFAULT));
      rows.add(new Row(longAtHome().asGuests(), Way.RENTED));
    }
    return rows;
  }

  private static LinkCase longAtHome() {
    return new LinkCase(LinkCase.FOUR, Line.HOME, Workload.tiny(8000));
  }

  private static Map<Row, Double> goals(Workload usual) {
    Map<Row, Double> goals = new LinkedHashMap<>();
    goals.put(new Row(new LinkCase(LinkCase.FOUR, Line.GIGABIT, usual), Way.DEFAULT), 1.71);
    goals.put(new Row(new LinkCase(LinkCase.FOUR, Line.OFFICE, usual), Way.DEFAULT), 1.35);
    goals.put(new Row(new LinkCase(LinkCase.FOUR, Line.HOME, usual), Way.DEFAULT), 1.07);
    goals.put(new Row(longAtHome(), Way.DEFAULT), 1.35);
    goals.put(new Row(new LinkCase(LinkCase.SIXTEEN, Line.GIGABIT, usual), Way.DEFAULT), 2.68);
    goals.put(new Row(new LinkCase(LinkCase.SIXTEEN, Line.OFFICE, usual), Way.DEFAULT), 1.48);
    return goals;
  }

  private static double mean(Map<Row, LinkRuns.Speedups> results, Row row) {
    return Objects.requireNonNull(results.get(row)).mean();
  }

  private static Claim neverWorse(Map<Row, LinkRuns.Speedups> results) {
    Row worst =
        results.keySet().stream()
            .filter(row -> row.way() == Way.DEFAULT)
            .min(Comparator.comparingDouble(row -> mean(results, row)))
            .orElseThrow();
    return Claim.ofGoal(
        "the default has at least " + LEAST_SPEEDUP + ", also if all are guests",
        mean(results, worst) >= LEAST_SPEEDUP,
        "at worst %.2f (%s)",
        mean(results, worst),
        worst);
  }

  private static Table table(Map<Row, LinkRuns.Speedups> results) {
    List<List<Object>> rows = new ArrayList<>();
    results.forEach((row, speedups) -> {
      LinkCase links = row.links();
      rows.add(
          List.of(
              links.crowd().name(),
              links.line().toString(),
              links.guests() ? "guests" : "members",
              links.work().steps(),
              row.way().title,
              speedups.mean(),
              speedups.toString(),
              row.way() == Way.RIVAL
                  ? PublishedMethod.STREAMING_DILOCO.describe(links, speedups.settings())
                  : ""));
    });
    return new Table(
        "links",
        "The speedup over the fastest machine alone",
        List.of(
            "machines",
            "Mbit/s up and down",
            "the others are",
            "steps",
            "method",
            "speedup",
            "each seed",
            "tuned settings"),
        rows);
  }

  private static Figure figure(Workload usual, Map<Row, LinkRuns.Speedups> results) {
    List<Double> megabits = LINES.stream().map(line -> (double) line.up()).toList();
    List<Series> curves = new ArrayList<>();
    BiConsumer<String, Function<Line, Row>> draw =
        (name, row) -> {
          if (results.containsKey(row.apply(Line.HOME))) {
            curves.add(
                new Series(
                    name,
                    megabits,
                    LINES.stream().map(line -> mean(results, row.apply(line))).toList()));
          }
        };
    for (Crowd crowd : List.of(LinkCase.SIXTEEN, LinkCase.FOUR)) {
      draw.accept(crowd.name(), line -> new Row(new LinkCase(crowd, line, usual), Way.DEFAULT));
      draw.accept(
          crowd.name() + " as guests",
          line -> new Row(new LinkCase(crowd, line, usual, true), Way.DEFAULT));
    }
    draw.accept(
        "four, " + Way.RIVAL.title,
        line -> new Row(new LinkCase(LinkCase.FOUR, line, usual), Way.RIVAL));
    return new Figure(
        "A tiny GPT on simulated machines",
        "Mbit/s of each upload, scaled to 150M parameters and steps of 0.4 s",
        "speedup over the fastest",
        true,
        true,
        curves);
  }
}
