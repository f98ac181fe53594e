package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Table;

/**
 * The speedups in {@code speedup.conf} and {@code speedup-large.conf}: the time that a single
 * worker needs at its best rate to reach the final loss of several, divided by their time.
 */
final class Speedup {
  /** The least speedup that is expected in these cases. */
  private static final Map<String, Double> GOALS =
      Map.of(
          "2 equal workers, async", 1.7,
          "4 equal workers, async", 2.6,
          "8 equal workers, async", 4.0,
          "4 unequal workers, async", 1.8,
          "4 equal workers, relay chain", 2.2,
          "4 equal workers, gossip", 2.2);

  /** The best runs of one worker for the seed of that index. */
  private record Trial(int index, Baseline muon, VirtualRun adam) {
    double speedup(VirtualRun run) {
      return muon.secondsTo(run.loss()) / run.seconds();
    }

    /** Muon's run that is closest in duration to the others. */
    VirtualRun usual() {
      return Collections.min(
          muon.runs(), Comparator.comparingDouble(run -> Math.abs(run.seconds() - adam.seconds())));
    }
  }

  private final FileRuns runs;
  private final List<String> cases;
  private final List<Trial> trials;

  private Speedup(FileRuns runs) {
    this.runs = runs;
    this.cases = runs.cells().stream().filter(cell -> cell.contains(" workers")).toList();
    this.trials = IntStream.range(0, runs.seeds()).mapToObj(this::trial).toList();
  }

  static ExperimentResult of(FileRuns runs) {
    // The quick form has only four workers, for whom one long run of a single worker is enough.
    String leftOut = runs.effort.quick() ? "[28] .*|.* (1800|3600) steps.*" : ".* 2400 steps.*";
    runs.run(cell -> !cell.matches(leftOut), 1);
    Speedup found = new Speedup(runs);
    return new ExperimentResult(
        found.claims(), List.of(found.table(), found.baselines()), found.figure());
  }

  private Trial trial(int index) {
    Baseline muon = new Baseline();
    alone("Muon", index).forEach(muon::add);
    return new Trial(
        index,
        muon,
        alone("AdamW", index).min(Comparator.comparingDouble(VirtualRun::loss)).orElseThrow());
  }

  private Stream<VirtualRun> alone(String optimizer, int index) {
    return runs.cells().stream()
        .filter(cell -> cell.startsWith(optimizer))
        .map(cell -> runs.of(cell).get(index));
  }

  private DoubleSummaryStatistics over(String cell, ToDoubleBiFunction<Trial, VirtualRun> figure) {
    return trials.stream()
        .mapToDouble(t -> figure.applyAsDouble(t, runs.of(cell).get(t.index())))
        .summaryStatistics();
  }

  private double speedup(String cell) {
    return over(cell, Trial::speedup).getAverage();
  }

  private Table table() {
    return runs.columns(cases)
        .add(
            "time to the loss of AdamW alone",
            cell -> over(cell, (t, run) -> run.secondsTo(t.adam().loss())).getAverage())
        .add(
            "time to the loss of Muon alone",
            cell -> over(cell, (t, run) -> run.secondsTo(t.usual().loss())).getAverage())
        .add("speedup", this::speedup)
        .add("min", cell -> over(cell, Trial::speedup).getMin())
        .add("max", cell -> over(cell, Trial::speedup).getMax())
        .table("speedup", runs.title());
  }

  private Table baselines() {
    List<List<Object>> rows = new ArrayList<>();
    for (Trial trial : trials) {
      Stream.concat(trial.muon().runs().stream(), Stream.of(trial.adam()))
          .forEach(run ->
              rows.add(List.of(trial.index() + 1, run.curve().name(), run.seconds(), run.loss())));
    }
    return new Table(
        "alone",
        "The fastest worker alone, at its best learning rate; speedups are not extrapolated beyond"
            + " its shortest and longest run",
        List.of("trial", "run", "time", "loss"),
        rows);
  }

  private List<Figure> figure() {
    List<String> shown = new ArrayList<>(List.of(trials.getFirst().usual().curve().name()));
    cases.stream().filter(cell -> cell.endsWith(" equal workers, async")).forEach(shown::add);
    return runs.figure("Equally fast workers, strategy async", false, shown);
  }

  private List<Claim> claims() {
    List<Claim> claims = new ArrayList<>();
    double muon = trials.stream().mapToDouble(t -> t.speedup(t.adam())).average().orElseThrow();
    claims.add(
        Claim.goal(
            "Muon reaches the loss of AdamW at its best rate in at most 0.75 of its steps",
            text("%.2f", muon),
            muon <= 0.75));
    for (String cell : cases) {
      Double goal = GOALS.get(cell);
      if (goal != null) {
        double speedup = speedup(cell);
        claims.add(
            Claim.goal(
                cell + ": a speedup of at least " + goal, text("%.2f", speedup), speedup >= goal));
      }
    }
    String worst =
        cases.stream()
            .filter(cell -> !cell.endsWith("delayed Nesterov"))
            .min(Comparator.comparingDouble(this::speedup))
            .orElseThrow();
    claims.add(
        Claim.goal(
            "no strategy is slower with several workers than with the fastest alone",
            text("at worst %.2f (%s)", speedup(worst), worst),
            speedup(worst) >= 1));
    return claims;
  }
}
