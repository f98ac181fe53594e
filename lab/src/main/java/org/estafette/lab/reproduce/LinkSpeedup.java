package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.estafette.lab.experiment.Columns;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.Experiment.Progress;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.reproduce.LinkCase.Line;
import org.estafette.lab.reproduce.LinkRuns.Speedups;
import org.jspecify.annotations.Nullable;

/** The speedup of unequal machines by the bandwidth of their lines. */
final class LinkSpeedup {

  private static final double LEAST_SPEEDUP = 0.95;
  private static final double MOST_ERROR = 0.03;

  /** The means of three seeds differ by up to this factor by chance. */
  private static final double CHANCE = 1.05;

  /** Steps of the fastest machine in runs that are too short to gain much. */
  private static final List<Integer> SHORT_RUNS = List.of(60, 250);

  private static final List<Line> LINES = List.of(Line.HOME, Line.OFFICE, Line.GIGABIT);

  /** How the updates travel. */
  private enum Way {
    DEFAULT("the default"),
    RENTED("a rented coordinator"),
    SHORT("the default, against the same command alone"),
    STREAMING(PublishedMethod.STREAMING_DILOCO),
    EQUAL_WORK(PublishedMethod.DILOCO);

    final String title;
    final @Nullable PublishedMethod rival;

    Way(String title) {
      this.title = title;
      this.rival = null;
    }

    Way(PublishedMethod rival) {
      this.title = rival.title;
      this.rival = rival;
    }

    Map<String, String> settings(LinkCase links, LinkRuns runs, LoneMachine alone) {
      return switch (this) {
        case DEFAULT, SHORT -> Map.of();
        // It has a gigabit and no worker, so the fastest machine needs its own line too.
        case RENTED ->
            Map.of(
                "simulation.lines.first-beside", "false",
                "simulation.lines.coordinator-upload", "125000000",
                "simulation.lines.coordinator-download", "125000000");
        case STREAMING, EQUAL_WORK -> {
          PublishedMethod method = Objects.requireNonNull(rival);
          LinkCase office = new LinkCase(links.crowd(), Line.OFFICE, links.work());
          Map<String, String> tuned = method.tune(office, runs, alone);
          yield links.equals(office) ? tuned : method.retune(tuned, links, runs, alone);
        }
      };
    }
  }

  private record Row(LinkCase links, Way way) {
    String tuned(Speedups result) {
      return way.rival == null ? "" : way.rival.describe(links, result.settings());
    }

    @Override
    public String toString() {
      return links + ", " + way.title;
    }
  }

  private LinkSpeedup() {}

  static Experiment on(String text) {
    return new LinkExperiment(
        "links",
        "How much sooner unequal machines with one line each reach a loss than the fastest"
            + " alone.",
        text,
        null,
        LinkSpeedup::measure);
  }

  private static ExperimentResult measure(LinkRuns runs, Effort effort, Progress progress) {
    Workload usual = effort.quick() ? Workload.tiny(250) : Workload.usual(2000);
    Map<Row, Speedups> results = new LinkedHashMap<>();
    List<Claim> claims = new ArrayList<>();
    LoneMachine tuned = LoneMachine.tuned(runs, usual);
    Map<Row, Future<Speedups>> started = new LinkedHashMap<>();
    for (Row row : effort.quick() ? quickRows(usual) : rows(usual)) {
      LinkCase links = row.links();
      LoneMachine alone = row.way() == Way.SHORT ? LoneMachine.untuned(runs, links.work()) : tuned;

      started.put(
          row,
          runs.measure(
              links, () -> row.way().settings(links, runs, alone), alone, seeds(links, runs)));
    }
    started.forEach((row, future) -> results.put(row, VirtualRun.await(future)));
    claims.add(neverWorse(results));
    claims.add(fasterIsNeverSlower(results));
    if (!effort.quick()) {
      claims.addAll(goals(usual, results));
      claims.add(twiceEqualWork(new LinkCase(LinkCase.SIXTEEN, Line.OFFICE, usual), results));
      double error = tuned.error(runs.seeds());
      claims.add(
          Claim.goal(
              "interpolating the lone machine's time errs by less than 3 %",
              text("at most %.1f %%", 100 * error), error < MOST_ERROR));
    }
    return new ExperimentResult(claims, List.of(table(results)), List.of(figure(usual, results)));
  }

  /**
   * Large crowds take long, so they get one seed where no goal is set. The shortest runs are quick,
   * but depend much on chance.
   */
  private static List<Long> seeds(LinkCase links, LinkRuns runs) {
    if (SHORT_RUNS.contains(links.work().steps())) {
      return links.work().steps() == SHORT_RUNS.getFirst() ? runs.seeds(8) : runs.seeds();
    }
    boolean large =
        links.crowd().equals(LinkCase.SIXTY_FOUR)
            || (links.crowd().equals(LinkCase.SIXTEEN) && links.line().equals(Line.HOME));
    return large ? runs.seeds(1) : runs.seeds();
  }

  private static Set<Row> quickRows(Workload usual) {
    Set<Row> rows = new LinkedHashSet<>();
    for (Line line : LINES.reversed()) {
      LinkCase links = new LinkCase(LinkCase.FOUR, line, usual);
      rows.add(new Row(links, Way.DEFAULT));
      rows.add(new Row(links.asGuests(), Way.DEFAULT));
    }
    return rows;
  }

  private static Set<Row> rows(Workload usual) {
    Set<Row> rows = quickRows(usual);
    rows.add(new Row(new LinkCase(LinkCase.FOUR, Line.HOME, usual, true), Way.RENTED));
    for (Line line : LINES.reversed()) {
      rows.add(new Row(new LinkCase(LinkCase.FOUR, line, usual), Way.STREAMING));
      rows.add(new Row(new LinkCase(LinkCase.SIXTEEN, line, usual), Way.DEFAULT));
      rows.add(new Row(new LinkCase(LinkCase.SIXTY_FOUR, line, usual), Way.DEFAULT));
    }
    rows.add(new Row(new LinkCase(LinkCase.SIXTEEN, Line.OFFICE, usual, true), Way.DEFAULT));
    rows.add(new Row(new LinkCase(LinkCase.SIXTEEN, Line.OFFICE, usual), Way.EQUAL_WORK));
    for (int steps : SHORT_RUNS) {
      for (Crowd crowd : List.of(LinkCase.FOUR, LinkCase.SIXTEEN)) {
        for (Line line : LINES.reversed()) {
          rows.add(new Row(new LinkCase(crowd, line, usual.withSteps(steps)), Way.SHORT));
        }
      }
    }
    return rows;
  }

  private static List<Claim> goals(Workload usual, Map<Row, Speedups> results) {
    BiFunction<LinkCase, Double, Claim> goal =
        (links, least) -> {
          Row row = new Row(links, Way.DEFAULT);
          double mean = mean(results, row);
          return Claim.goal(row + ": " + least, text("%.2f", mean), mean >= least);
        };
    return List.of(
        goal.apply(new LinkCase(LinkCase.FOUR, Line.GIGABIT, usual), 2.1),
        goal.apply(new LinkCase(LinkCase.FOUR, Line.OFFICE, usual), 2.0),
        goal.apply(new LinkCase(LinkCase.FOUR, Line.OFFICE, usual, true), 2.0),
        goal.apply(new LinkCase(LinkCase.FOUR, Line.HOME, usual), 1.9),
        goal.apply(new LinkCase(LinkCase.SIXTEEN, Line.GIGABIT, usual), 4.6),
        goal.apply(new LinkCase(LinkCase.SIXTEEN, Line.OFFICE, usual), 4.0),
        goal.apply(new LinkCase(LinkCase.SIXTEEN, Line.OFFICE, usual, true), 3.0));
  }

  private static Claim twiceEqualWork(LinkCase links, Map<Row, Speedups> results) {
    double ours = mean(results, new Row(links, Way.DEFAULT));
    double theirs = mean(results, new Row(links, Way.EQUAL_WORK));
    return Claim.goal(
        links + ": twice the speedup of DiLoCo with equal work on its best subset",
        text("%.2f against %.2f", ours, theirs),
        ours >= 2 * theirs);
  }

  private static Claim fasterIsNeverSlower(Map<Row, Speedups> results) {
    double most = 0;
    Row worst = null;
    for (Row row : results.keySet()) {
      LinkCase links = row.links();
      for (Line line : LINES.subList(0, LINES.indexOf(links.line()))) {
        Row slower =
            new Row(new LinkCase(links.crowd(), line, links.work(), links.guests()), row.way());
        if (row.way() == Way.DEFAULT
            && results.containsKey(slower)
            && mean(results, slower) / mean(results, row) > most) {
          most = mean(results, slower) / mean(results, row);
          worst = slower;
        }
      }
    }
    return Claim.goal(
        "no line gains more than a faster one, beyond chance",
        text("at most %.2f times as much (%s)", most, Objects.requireNonNull(worst)),
        most <= CHANCE);
  }

  private static Speedups of(Map<Row, Speedups> results, Row row) {
    return Objects.requireNonNull(results.get(row));
  }

  private static double mean(Map<Row, Speedups> results, Row row) {
    return of(results, row).mean();
  }

  private static Claim neverWorse(Map<Row, Speedups> results) {
    Row worst =
        results.keySet().stream()
            .filter(row -> row.way().rival == null)
            .min(Comparator.comparingDouble(row -> mean(results, row)))
            .orElseThrow();
    return Claim.goal(
        "the default has at least " + LEAST_SPEEDUP + ", also among guests and in short runs",
        text("at worst %.2f (%s)", mean(results, worst), worst),
        mean(results, worst) >= LEAST_SPEEDUP);
  }

  private static Table table(Map<Row, Speedups> results) {
    return new Columns<>(results.keySet())
        .add("machines", row -> row.links().crowd().name())
        .add("Mbit/s up and down", row -> row.links().line().toString())
        .add("the others are", row -> row.links().guests() ? "guests" : "members")
        .add("steps", row -> row.links().work().steps())
        .add("method", row -> row.way().title)
        .add("speedup", row -> mean(results, row))
        .add("each seed", row -> of(results, row).toString())
        .add("tuned settings", row -> row.tuned(of(results, row)))
        .table("links", "The speedup over the fastest machine alone");
  }

  private static Figure figure(Workload usual, Map<Row, Speedups> results) {
    List<Series> curves = new ArrayList<>();
    BiConsumer<String, Function<Line, Row>> draw =
        (name, row) -> {
          List<Line> lines =
              LINES.stream().filter(line -> results.containsKey(row.apply(line))).toList();
          if (!lines.isEmpty()) {
            curves.add(
                Series.of(
                    name,
                    lines,
                    line -> (double) line.up(),
                    line -> mean(results, row.apply(line))));
          }
        };
    for (Crowd crowd : List.of(LinkCase.SIXTY_FOUR, LinkCase.SIXTEEN, LinkCase.FOUR)) {
      draw.accept(crowd.name(), line -> new Row(new LinkCase(crowd, line, usual), Way.DEFAULT));
      for (Way way : List.of(Way.STREAMING, Way.EQUAL_WORK)) {
        draw.accept(
            crowd.name() + ", " + way.title,
            line -> new Row(new LinkCase(crowd, line, usual), way));
      }
    }
    return new Figure(
        "A tiny GPT on simulated machines",
        "Mbit/s of each upload, scaled to 150M parameters and steps of "
            + usual.stepSeconds()
            + " s",
        "speedup over the fastest",
        true,
        true,
        curves);
  }
}
