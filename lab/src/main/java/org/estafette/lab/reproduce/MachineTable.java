package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.lab.experiment.Columns;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.reproduce.MachineTrial.Gain;
import org.estafette.lab.reproduce.MachineTrial.Result;
import org.estafette.lab.reproduce.TimeAlone.Limit;

/** The claims, tables and chart of {@link MachineSpeedup}. */
final class MachineTable {
  /** From this length on, GPUs are to gain although a push takes 200 steps. */
  static final int STEPS_OF_GPUS = 2000;

  private static final double NEVER_LATER = 0.98;

  /** A row at one length, with a trial for each seed. */
  record Line(MachineRow row, int steps, List<Result> trials) {
    List<Gain> gains() {
      return trials.stream().map(Result::gain).toList();
    }

    /** The bounds; empty if they were not asked for. */
    List<Gain> bounds() {
      return trials.stream().map(Result::bound).filter(Objects::nonNull).toList();
    }

    boolean overfits() {
      return gains().stream().anyMatch(gain -> gain.alone().overfits());
    }

    double mean(ToDoubleFunction<Result> value) {
      return trials.stream().mapToDouble(value).average().orElseThrow();
    }
  }

  private MachineTable() {}

  static ExperimentResult of(List<Line> lines) {
    return new ExperimentResult(
        lines.stream().flatMap(MachineTable::claims).toList(),
        List.of(table(lines), baselines(lines)),
        figures(lines));
  }

  private static DoubleSummaryStatistics speedups(List<Gain> gains) {
    return gains.stream().mapToDouble(Gain::speedup).summaryStatistics();
  }

  private static boolean has(List<Gain> gains, Limit limit) {
    return gains.stream().anyMatch(gain -> gain.alone().limit() == limit);
  }

  /** The mean speedup, with a sign if it is only a limit. */
  static String mean(List<Gain> gains) {
    if (gains.isEmpty()) {
      return "–";
    }
    boolean more = has(gains, Limit.AT_LEAST);
    boolean less = has(gains, Limit.AT_MOST);
    String sign = more && less ? "≈ " : more ? "≥ " : less ? "≤ " : "";
    return sign + text("%.2f", speedups(gains).getAverage());
  }

  static Stream<Claim> claims(Line line) {
    return goal(line) == NEVER_LATER
        ? Stream.of(ofSpeedup(line), ofTime(line))
        : Stream.of(ofSpeedup(line));
  }

  /** Unlike a speedup, this does not depend on the luck of a run's final loss. */
  private static Claim ofTime(Line line) {
    double longest =
        line.trials().stream()
            .mapToDouble(trial -> trial.gain().run().seconds() / trial.usual().seconds())
            .max()
            .orElseThrow();
    return Claim.goal(
        text(
            "%s, %,d steps: in no seed more than 1/%s of the time of one machine",
            line.row().title(), line.steps(), NEVER_LATER),
        text("at most %.3f of it", longest),
        longest <= 1 / NEVER_LATER);
  }

  private static double goal(Line line) {
    return switch (line.row()) {
      case TWO -> 1.7;
      case FOUR -> 2.8;
      case EIGHT -> Double.POSITIVE_INFINITY;
      case UNEQUAL -> 1.45;
      case GPUS -> line.steps() >= STEPS_OF_GPUS ? 1.5 : NEVER_LATER;
      default -> NEVER_LATER;
    };
  }

  private static Claim ofSpeedup(Line line) {
    double goal = goal(line);
    double ofBound =
        switch (line.row()) {
          case FOUR -> 0.85;
          case EIGHT -> 0.8;
          default -> Double.POSITIVE_INFINITY;
        };
    List<String> goals = new ArrayList<>();
    if (Double.isFinite(goal)) {
      goals.add(String.valueOf(goal));
    }
    if (Double.isFinite(ofBound)) {
      goals.add(ofBound + " of the bound");
    }
    double speedup = speedups(line.gains()).getAverage();
    boolean boundKnown = !line.bounds().isEmpty() && !has(line.bounds(), Limit.AT_LEAST);
    boolean nearBound = boundKnown && speedup >= ofBound * speedups(line.bounds()).getAverage();
    return Claim.goal(
        text(
            "%s, %,d steps: a mean speedup of at least %s",
            line.row().title(), line.steps(), String.join(", or ", goals)),
        text(
            "%s, %s",
            mean(line.gains()),
            line.bounds().isEmpty()
                ? "without a bound"
                : "and the bound is " + mean(line.bounds())),
        !has(line.gains(), Limit.AT_MOST) && (speedup >= goal || nearBound));
  }

  private static double rounded(double value) {
    return Math.round(100 * value) / 100.0;
  }

  private static Table table(List<Line> lines) {
    List<Result> first = lines.getFirst().trials();
    return new Columns<>(lines)
        .add("machines", line -> line.row().title())
        .add("steps of a push", line -> line.row().pushSteps())
        .add("steps", Line::steps)
        .add("epochs", line -> rounded(line.mean(t -> t.plan().config().epochs().count())))
        .add("speedup", line -> mean(line.gains()))
        .add("min", line -> rounded(speedups(line.gains()).getMin()))
        .add("max", line -> rounded(speedups(line.gains()).getMax()))
        .add("bound", line -> mean(line.bounds()))
        .add("loss", line -> line.mean(t -> t.gain().run().loss()))
        .add("loss alone", line -> line.mean(t -> t.usual().loss()))
        .add("time", line -> rounded(line.mean(t -> t.gain().run().seconds())))
        .add("time alone", line -> rounded(line.mean(t -> t.usual().seconds())))
        .add("share of the others", line -> rounded(line.mean(Result::ofNodes)))
        .add("note", line -> line.overfits() ? "alone, a shorter run is as good" : "")
        .table(
            "machines",
            text(
                "Speedup, %s; losses on %d held-out chats, and virtual seconds",
                first.size() == 1 ? "one seed" : "means of " + first.size() + " seeds",
                first.getFirst().plan().heldOut()));
  }

  private static Table baselines(List<Line> lines) {
    Set<List<Object>> rows = new LinkedHashSet<>();
    for (Line line : lines) {
      for (Result trial : line.trials()) {
        trial
            .alone()
            .forEach((tokens, end) ->
                rows.add(
                    List.of(
                        line.steps(),
                        line.row().stepSeconds(),
                        trial.plan().config().seed(),
                        tokens,
                        rounded(end.seconds()),
                        end.loss())));
      }
    }
    Comparator<List<Object>> order = (_, _) -> 0;
    for (int column : new int[] {0, 1, 2, 3}) {
      order = order.thenComparingDouble(row -> ((Number) row.get(column)).doubleValue());
    }
    return new Table(
        "alone",
        "The runs of one machine between which times are interpolated; ≥ marks a loss that none of"
            + " them reached, and ≤ one that the shortest reached",
        List.of("for steps", "seconds of a step", "seed", "tokens", "time", "loss"),
        rows.stream().sorted(order).toList());
  }

  private static List<Figure> figures(List<Line> lines) {
    List<Series> curves = new ArrayList<>();
    lines.stream()
        .filter(line -> line.row().isEqual())
        .sorted(Comparator.comparing(Line::row))
        .collect(Collectors.groupingBy(Line::steps, TreeMap::new, Collectors.toList()))
        .forEach((steps, equal) -> {
          curves.add(curve(steps + " steps", equal, Line::gains));
          if (!equal.getFirst().bounds().isEmpty()) {
            curves.add(curve("bound, " + steps + " steps", equal, Line::bounds));
          }
        });
    return curves.isEmpty()
        ? List.of()
        : List.of(
            new Figure("Equal machines at 20 Mbit/s", "machines", "speedup", false, false, curves));
  }

  private static Series curve(String name, List<Line> lines, Function<Line, List<Gain>> gains) {
    List<Double> machines = new ArrayList<>(List.of(1.0));
    List<Double> speedups = new ArrayList<>(List.of(1.0));
    for (Line line : lines) {
      machines.add((double) line.row().machines());
      speedups.add(speedups(gains.apply(line)).getAverage());
    }
    return new Series(name, machines, speedups);
  }
}
