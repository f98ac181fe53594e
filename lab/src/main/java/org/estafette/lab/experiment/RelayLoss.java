package org.estafette.lab.experiment;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.experiment.MethodVariant.Level;
import org.estafette.lab.quadratic.QuadraticsSpec;
import org.estafette.lab.quadratic.RandomQuadratics;

/**
 * Each message between two workers is lost independently with some probability. The effect on
 * RelaySGD depends on what it substitutes for the missing models.
 */
public final class RelayLoss implements Experiment {
  private static final int N = 16;
  private static final double RATE = 0.05;
  private static final double SIGMA = 0.1;

  @Override
  public String name() {
    return "relay-loss";
  }

  @Override
  public String about() {
    return "Lost messages on random quadratics: holding the last message of an edge loses next to"
        + " nothing; the published fills, D² and gradient tracking lose orders of magnitude.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    int seeds = effort.quick() ? 4 : 16;
    double[] losses = effort.quick() ? new double[] {0, 0.1} : new double[] {0, 0.01, 0.1, 0.3};
    RandomQuadratics task = QuadraticsSpec.paper(N, 1, effort.seed()).generate();
    Map<String, Map<Double, Level>> levels = new LinkedHashMap<>();
    for (MethodVariant c : MethodVariant.losing(N)) {
      Map<Double, Level> byLoss = new LinkedHashMap<>();
      StringBuilder line = new StringBuilder(c.name() + ":");
      for (double p : losses) {
        Level level = c.level(task, RATE, SIGMA, p, 500, seeds, effort.seed());
        byLoss.put(p, level);
        line.append(text("  %.0f %% lost: %.1e", 100 * p, level.error()));
      }
      levels.put(c.name(), byLoss);
      progress.line(line.toString());
    }
    List<Claim> claims = claims(levels, withoutNoise(task, effort, progress));
    return new ExperimentResult(
        claims, List.of(table(levels, losses, seeds)), List.of(figure(levels)));
  }

  private static List<Claim> claims(Map<String, Map<Double, Level>> levels, double withoutNoise) {
    double none = error(levels, MethodVariant.HOLD, 0);
    double hold = error(levels, MethodVariant.HOLD, 0.1);
    double previous = error(levels, MethodVariant.PREVIOUS, 0.1);
    double half = error(levels, MethodVariant.HALF, 0.1);
    double count = error(levels, MethodVariant.COUNT, 0.1);
    double start = error(levels, MethodVariant.START, 0.1);
    double gossip = error(levels, MethodVariant.GOSSIP, 0.1);
    double d2 = error(levels, MethodVariant.D2_RING, 0.1);
    double tracking = error(levels, MethodVariant.TRACKING, 0.1);
    double apart = Math.sqrt(of(levels, MethodVariant.GRADIENTS, 0.1).distance2());
    double together = Math.sqrt(of(levels, MethodVariant.HOLD, 0.1).distance2());
    return List.of(
        new Claim(
            "9. 10 % lost: hold stays within 2 times the error without loss",
            text("%.2f times (%.1e)", hold / none, hold), hold <= 2 * none),
        new Claim(
            "9. 10 % lost: hold < previous < half ≈ count (within a third) ≪ start (20 times)",
            text("%.1e < %.1e < %.1e ≈ %.1e ≪ %.1e", hold, previous, half, count, start),
            hold < previous
                && previous < half
                && Math.abs(count / half - 1) <= 1.0 / 3
                && start >= 20 * half),
        new Claim(
            "9. 10 % lost: D² and gradient tracking are 10 times worse than plain gossip",
            text("%.1e and %.1e against %.1e", d2, tracking, gossip),
            d2 >= 10 * gossip && tracking >= 10 * gossip),
        new Claim(
            "9. 10 % lost: RelaySGD/Grad leaves its workers 5 times farther apart than hold does",
            text("root mean square distance %.2f against %.2f", apart, together),
            apart >= 5 * together),
        new Claim(
            "9. without noise hold converges to 1e-15 even if 30 % of the messages are lost",
            text("error %.1e after 1000 rounds", withoutNoise), withoutNoise < 1e-15));
  }

  /** Without noise, hold still reaches the optimum. */
  private static double withoutNoise(RandomQuadratics task, Effort effort, Progress progress) {
    double error =
        MethodVariant.holding(N).level(task, RATE, 0, 0.3, 500, 1, effort.seed()).error();
    progress.line(text("hold without noise, 30 %% lost: %.1e", error));
    return error;
  }

  private static double error(Map<String, Map<Double, Level>> levels, String name, double lost) {
    return of(levels, name, lost).error();
  }

  private static Level of(Map<String, Map<Double, Level>> levels, String name, double lost) {
    return Objects.requireNonNull(Objects.requireNonNull(levels.get(name)).get(lost));
  }

  private static Table table(Map<String, Map<Double, Level>> levels, double[] losses, int seeds) {
    Columns<String> columns = new Columns<>(levels.keySet()).add("method", name -> name);
    for (double p : losses) {
      columns.add(text("error, %.0f %% lost", 100 * p), name -> error(levels, name, p));
      columns.add(text("Ξ², %.0f %% lost", 100 * p), name -> of(levels, name, p).distance2());
    }
    return columns.table(
        "loss",
        text(
            "Mean error of rounds 1001 to 1500, n=%d, σ=%.1f, ζ²=1, rate 0.05 (RelaySGD 0.05·κ), %d"
                + " seeds",
            N, SIGMA, seeds));
  }

  private static Figure figure(Map<String, Map<Double, Level>> levels) {
    List<Series> series = new ArrayList<>();
    levels.forEach((name, byLoss) ->
        series.add(Series.of(name, byLoss.keySet(), p -> 100 * p, p -> error(levels, name, p))));
    return new Figure(
        "Error against lost messages", "messages lost, %", "f(x̄) − f*", false, true, series);
  }
}
