package org.estafette.lab.experiment;

import static org.estafette.lab.experiment.ExperimentResult.text;
import static org.estafette.lab.experiment.MethodVariant.GOSSIP;
import static org.estafette.lab.experiment.MethodVariant.TRACKING;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.quadratic.QuadraticsSpec;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.spectrum.Spectrum;

/**
 * The random quadratics of the RelaySGD paper (arXiv 2110.04175, section 5.1): rounds to an error
 * of 1e-6, each method at its best learning rate, as the workers' functions differ more and more.
 */
public final class RelayQuadratics implements Experiment {
  private static final double TARGET = 1e-6;
  private static final int LIMIT = 3000;
  private static final int PLATEAU_ROUNDS = 2000;
  private static final double[] PLATEAU_RATES = {0.1, 0.05};
  private static final double RATE = 0.1;
  private static final double SIGMA = 0.1;
  private static final int D2_WORKERS = 32;
  private static final int D2_ROUNDS = 3000;

  /** The position of ζ² = 0 on the logarithmic axis. */
  private static final double ZERO = 0.001;

  private static final String CHAIN = "RelaySGD chain";
  private static final String TREE = "RelaySGD binary tree";
  private static final String STAR = "RelaySGD star";

  /** Tuned rounds: n, then method, then ζ². */
  private static final class Tuned {
    final Map<Integer, Map<String, Map<Double, LearningRateSearch>>> all = new TreeMap<>();

    void put(int n, String method, double zeta2, LearningRateSearch tuning) {
      all.computeIfAbsent(n, k -> new LinkedHashMap<>())
          .computeIfAbsent(method, k -> new TreeMap<>())
          .put(zeta2, tuning);
    }

    int of(int n, String method, double zeta2) {
      return search(n, method, zeta2).atLeast(LIMIT);
    }

    LearningRateSearch search(int n, String method, double zeta2) {
      return Objects.requireNonNull(of(n, method).get(zeta2));
    }

    Map<String, Map<Double, LearningRateSearch>> of(int n) {
      return Objects.requireNonNull(all.get(n));
    }

    private Map<Double, LearningRateSearch> of(int n, String method) {
      return Objects.requireNonNull(of(n).get(method));
    }

    Series curve(int n, String method) {
      // ζ² = 0 has no place on a logarithmic axis.
      return Series.of(
          method,
          of(n, method).entrySet(),
          e -> e.getKey() == 0 ? ZERO : e.getKey(),
          e -> e.getValue().reached() ? e.getValue().rounds() : Double.NaN);
    }

    /** (max − min)/min of the rounds over ζ². */
    double variation(int n, String method) {
      IntSummaryStatistics rounds =
          of(n, method).values().stream().mapToInt(t -> t.atLeast(LIMIT)).summaryStatistics();
      return (rounds.getMax() - rounds.getMin()) / (double) rounds.getMin();
    }
  }

  // Each run collects its results in an instance of its own.
  private final List<Claim> claims = new ArrayList<>();
  private final List<Table> tables = new ArrayList<>();
  private final List<Figure> figures = new ArrayList<>();

  @Override
  public String name() {
    return "relay-quadratics";
  }

  @Override
  public String about() {
    return "RelaySGD against gossip on random quadratics: rounds to 1e-6 do not depend on how much"
        + " the workers' data differ.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    return new RelayQuadratics().measure(effort, progress);
  }

  private ExperimentResult measure(Effort effort, Progress progress) {
    int[] sizes = {8, 16, 32};
    double[] zetas = effort.quick() ? new double[] {0, 1} : new double[] {0, 0.01, 0.1, 1, 10};
    Tuned rounds = tune(sizes, zetas, effort, progress);
    claims(rounds, sizes, zetas);
    for (int n : sizes) {
      tables.add(table(rounds, n, zetas));
      figures.add(figure(rounds, n));
    }
    int n = sizes[sizes.length - 1];
    plateaus(n, effort, progress);
    noise(n, effort, progress);
    d2Stability(effort, progress);
    return new ExperimentResult(claims, tables, figures);
  }

  private static Tuned tune(int[] sizes, double[] zetas, Effort effort, Progress progress) {
    Tuned rounds = new Tuned();
    for (int n : sizes) {
      for (MethodVariant c : MethodVariant.compared(n)) {
        StringBuilder line = new StringBuilder("n=" + n + " " + c.name() + ": rounds");
        for (double zeta2 : zetas) {
          LearningRateSearch t =
              LearningRateSearch.median(c, tasks(c, n, zeta2, effort), TARGET, LIMIT);
          rounds.put(n, c.name(), zeta2, t);
          line.append(" ").append(cell(t));
        }
        progress.line(line.toString());
      }
    }
    return rounds;
  }

  /** Five instances for RelaySGD, where a few rounds matter; one for the other, slower methods. */
  private static List<RandomQuadratics> tasks(MethodVariant c, int n, double zeta2, Effort effort) {
    int count = c.correction() > 1 ? 5 : 1;
    return LongStream.range(0, count)
        .mapToObj(i -> QuadraticsSpec.paper(n, zeta2, effort.seed() + i).generate())
        .toList();
  }

  private void claim(String text, String measured, boolean holds) {
    claims.add(new Claim(text, measured, holds));
  }

  private void claims(Tuned rounds, int[] sizes, double[] zetas) {
    int n = sizes[sizes.length - 1];
    for (String method : List.of(CHAIN, TREE, STAR)) {
      double allowed = 0.15;
      double seen = rounds.variation(n, method);
      claim(
          text("2. %s, n=%d: rounds vary by at most %.0f %% with ζ²", method, n, 100 * allowed),
          text("%.1f %%", 100 * seen),
          seen <= allowed + 1e-9);
    }
    double small = rounds.variation(sizes[0], CHAIN);
    claim(
        text("2. %s, n=%d: and by at most 30 %%", CHAIN, sizes[0]),
        text("%.1f %%", 100 * small),
        small <= 0.3 + 1e-9);
    double gossip = Double.POSITIVE_INFINITY;
    double tracking = Double.POSITIVE_INFINITY;
    for (double zeta2 : zetas) {
      if (zeta2 >= 0.1) {
        double chain = rounds.of(n, CHAIN, zeta2);
        gossip = Math.min(gossip, rounds.of(n, GOSSIP, zeta2) / chain);
        tracking = Math.min(tracking, rounds.of(n, TRACKING, zeta2) / chain);
      }
    }
    claim(
        text("3. n=%d, ζ² ≥ 0.1: RelaySGD chain needs 20 times fewer rounds than DP-SGD ring", n),
        text("at least %.1f times fewer", gossip),
        gossip >= 20);
    claim(
        text("3. n=%d, ζ² ≥ 0.1: and 3 times fewer than gradient tracking on the ring", n),
        text("at least %.1f times fewer", tracking),
        tracking >= 3);
    double free = rounds.of(n, CHAIN, 0) / (double) rounds.of(n, GOSSIP, 0);
    double margin = 5;
    claim(
        text("4. n=%d, ζ² = 0: DP-SGD ring is %.0f times faster than RelaySGD chain", n, margin),
        text("%.1f times", free),
        free >= margin);
    int chain = rounds.of(n, CHAIN, 0);
    int tree = rounds.of(n, TREE, 0);
    int star = rounds.of(n, STAR, 0);
    claim(
        text("5. n=%d: rounds grow with the longest delay: chain > binary tree > star", n),
        chain + " > " + tree + " > " + star,
        chain > tree && tree > star);
    for (int s = 1; s < sizes.length; s++) {
      double growth = rounds.of(sizes[s], CHAIN, 0) / (double) rounds.of(sizes[s - 1], CHAIN, 0);
      claim(
          text(
              "5. from n=%d to n=%d the chain's rounds grow 1.6 to 2.4 times",
              sizes[s - 1], sizes[s]),
          text("%.2f times", growth),
          growth >= 1.6 && growth <= 2.4);
    }
  }

  private static Table table(Tuned rounds, int n, double[] zetas) {
    Columns<String> columns = new Columns<>(rounds.of(n).keySet()).add("method", method -> method);
    for (double zeta2 : zetas) {
      columns.add("rounds ζ²=" + number(zeta2), method -> cell(rounds.search(n, method, zeta2)));
      columns.add("rate ζ²=" + number(zeta2), method -> rounds.search(n, method, zeta2).rate());
    }
    return columns.table(
        "rounds-n" + n,
        text(
            "Rounds to 1e-6 at the best rate of 2^(k/4), k = −44 … 8, n=%d (RelaySGD: median of"
                + " five instances)",
            n));
  }

  private static Object cell(LearningRateSearch search) {
    return search.reached() ? (Object) search.rounds() : ">" + LIMIT;
  }

  private static Figure figure(Tuned rounds, int n) {
    List<Series> series =
        rounds.of(n).keySet().stream().map(method -> rounds.curve(n, method)).toList();
    return new Figure(
        "Rounds to 1e-6, n=" + n + " (gaps: not within " + LIMIT + ")",
        "heterogeneity ζ² (0 is drawn at " + ZERO + ")",
        "rounds",
        true,
        true,
        series);
  }

  /** Without noise DP-SGD plateaus at an error proportional to ζ²; RelaySGD converges. */
  private void plateaus(int n, Effort effort, Progress progress) {
    RandomQuadratics little = QuadraticsSpec.paper(n, 1, effort.seed()).generate();
    RandomQuadratics heterogeneous = QuadraticsSpec.paper(n, 10, effort.seed()).generate();
    List<List<Object>> rows = new ArrayList<>();
    List<Series> series = new ArrayList<>();
    double worst = 0;
    boolean falls = true;
    for (MethodVariant c : MethodVariant.gossips(n)) {
      double[] at = Arrays.stream(PLATEAU_RATES).map(rate -> error(c, little, rate)).toArray();
      double ratio = error(c, heterogeneous, PLATEAU_RATES[0]) / at[0];
      worst = Math.max(worst, Math.abs(ratio / 10 - 1));
      falls &= at[1] < at[0];
      rows.add(List.of(c.name(), at[0], at[1], ratio));
      progress.line(
          text(
              "n=%d %s: plateau %.2e, %.3f times that at ten times ζ²", n, c.name(), at[0], ratio));
    }
    claim(
        text(
            "6. n=%d: DP-SGD's error at rate 0.1 plateaus in proportion to ζ² on every graph,"
                + " within 5 %%",
            n),
        text("ten times ζ²: at worst %.2f %% off ten times the error", 100 * worst),
        worst <= 0.05);
    claim(
        text("6. n=%d: and falls with the learning rate", n),
        falls ? "lower at 0.05 than at 0.1 on every graph" : "not lower on every graph",
        falls);
    double max = 0;
    for (MethodVariant c : MethodVariant.relays(n)) {
      double rate = PLATEAU_RATES[0] * c.correction();
      double left = error(c, heterogeneous, rate);
      max = Math.max(max, left);
      rows.add(List.of(c.name() + ", rate 0.1·κ", error(c, little, rate), Double.NaN, Double.NaN));
      series.add(curve(c, little, rate));
    }
    claim(
        text(
            "6. n=%d, ζ² = 10: RelaySGD does not plateau: error below 1e-20 after %d rounds",
            n, PLATEAU_ROUNDS),
        text("%.1e", max),
        max < 1e-20);
    for (MethodVariant c : MethodVariant.gossips(n)) {
      series.add(curve(c, little, PLATEAU_RATES[0]));
    }
    tables.add(
        new Table(
            "plateaus",
            text("Error after %d rounds without noise, n=%d, ζ²=1", PLATEAU_ROUNDS, n),
            List.of("method", "error at rate 0.1", "error at rate 0.05", "ratio ζ²=10 : 1"),
            rows));
    figures.add(
        new Figure(
            text("Error by round, n=%d, ζ²=1, rate 0.1 (RelaySGD 0.1·κ)", n),
            "round",
            "f(x̄) − f*",
            false,
            true,
            series));
  }

  private static double error(MethodVariant c, RandomQuadratics task, double rate) {
    try (LockStep run = c.start(task, rate)) {
      run.rounds(PLATEAU_ROUNDS);
      return task.error(run.mean());
    }
  }

  private static Series curve(MethodVariant c, RandomQuadratics task, double rate) {
    List<Double> x = new ArrayList<>();
    List<Double> y = new ArrayList<>();
    try (LockStep run = c.start(task, rate)) {
      for (int t = 1; t <= 500; t++) {
        run.round();
        if (t % 5 == 0) {
          x.add((double) t);
          y.add(task.error(run.mean()));
        }
      }
    }
    return new Series(c.name(), x, y);
  }

  /** With gradient noise all methods plateau; RelaySGD at 0.1·κ matches all-reduce at 0.1. */
  private void noise(int n, Effort effort, Progress progress) {
    int seeds = effort.quick() ? 4 : 16;
    RandomQuadratics task = QuadraticsSpec.paper(n, 0, effort.seed()).generate();
    List<List<Object>> rows = new ArrayList<>();
    MethodVariant all = MethodVariant.allReduce(n);
    double reference = plateau(all, task, SIGMA, seeds, effort.seed());
    rows.add(List.of(all.name(), reference, 1.0));
    double[] margins = {1.06, 1.25, 1.6};
    // A quarter of the seeds has twice the standard error.
    double slack = effort.quick() ? 0.04 : 0;
    int i = 0;
    double chain = Double.NaN;
    for (MethodVariant c : MethodVariant.relays(n)) {
      double level = plateau(c, task, SIGMA, seeds, effort.seed());
      double ratio = level / reference;
      chain = i == 0 ? level : chain;
      rows.add(List.of(c.name(), level, ratio));
      claim(
          text(
              "7. n=%d, σ=%.1f: %s at 0.1·κ plateaus within %.2f times all-reduce at 0.1",
              n, SIGMA, c.name(), margins[i] + slack),
          text("%.3f times", ratio),
          ratio <= margins[i] + slack);
      progress.line(text("n=%d %s with noise: %.3f times all-reduce", n, c.name(), ratio));
      i++;
    }
    MethodVariant first = MethodVariant.relays(n).getFirst();
    double doubled = plateau(first, task, 2 * SIGMA, seeds, effort.seed());
    double growth = doubled / chain;
    claim(
        text(
            "7. n=%d: the plateau is proportional to σ²: four times as high at twice the noise,"
                + " within 5 %%",
            n),
        text("%s: %.3f times", first.name(), growth),
        Math.abs(growth / 4 - 1) <= 0.05);
    tables.add(
        new Table(
            "noise",
            text("Mean error of rounds 1001 to 2000, σ=%.1f, n=%d, %d seeds", SIGMA, n, seeds),
            List.of("method", "error", "times all-reduce"),
            rows));
  }

  private static double plateau(
      MethodVariant c, RandomQuadratics task, double sigma, int seeds, long firstSeed) {
    return c.level(task, RATE, sigma, 0, 1000, seeds, firstSeed).error();
  }

  /** D² diverges if W has an eigenvalue below −1/3; with (W + I)/2 it does not. */
  private void d2Stability(Effort effort, Progress progress) {
    RandomQuadratics task = QuadraticsSpec.paper(D2_WORKERS, 1, effort.seed()).generate();
    List<List<Object>> rows = new ArrayList<>();
    for (String kind : List.of("torus", "hypercube", "social")) {
      double smallest =
          Spectrum.of(MixingMatrix.metropolisHastings(MethodVariant.topology(kind, D2_WORKERS)))
              .smallest();
      double plain = d2Error(MethodVariant.d2(kind, D2_WORKERS, false), task);
      double lazy = d2Error(MethodVariant.d2(kind, D2_WORKERS, true), task);
      claim(
          text(
              "8. D² on the %s, n=%d, rate 0.1: diverges; with (W + I)/2 it converges",
              kind, D2_WORKERS),
          text("λ_min %.2f: error %.1e; with (W + I)/2 %.1e", smallest, plain, lazy),
          !(plain < 1e6) && lazy < 1e-12);
      rows.add(List.of(kind, smallest, plain, lazy));
      progress.line(text("D² on the %s: %.1e, lazy %.1e", kind, plain, lazy));
    }
    tables.add(
        new Table(
            "d2-stability",
            text(
                "Error of D² at rate 0.1, n=%d, ζ²=1, after %d rounds or where it passed 1e6",
                D2_WORKERS, D2_ROUNDS),
            List.of("graph", "λ_min of W", "error with W", "error with (W + I)/2"),
            rows));
  }

  private static double d2Error(MethodVariant c, RandomQuadratics task) {
    try (LockStep run = c.start(task, RATE)) {
      double error = 0;
      for (int t = 0; t < D2_ROUNDS && error < 1e6; t++) {
        run.round();
        error = task.error(run.mean());
        // The mean can stay accurate while the workers diverge, until rounding errors reach it.
        error = Math.max(error, run.consensusDistance2() > 1e6 ? run.consensusDistance2() : 0);
      }
      return error;
    }
  }

  static String number(double value) {
    return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
  }
}
