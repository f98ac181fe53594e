package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.estafette.lab.experiment.Columns;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.reproduce.LinkRuns.Speedups;

/**
 * The speedup of up to 256 unequal machines: the time that the fastest needs alone for their final
 * loss, with its best batch and rate, divided by their time.
 */
final class CrowdSpeedup implements Experiment {
  private static final List<String> STRATEGIES = List.of("async", "sync", "gossip", "relay");
  private static final String BOUND = "bound";
  private static final String DILOCO = "DiLoCo";
  private static final int SEEDS = 3;
  private static final double LEAST_SPEEDUP = 0.95;

  private record Row(Crowd crowd, String method) {
    @Override
    public String toString() {
      return crowd.name() + ", " + method;
    }
  }

  private final String text;

  CrowdSpeedup(String text) {
    this.text = text;
  }

  @Override
  public String name() {
    return "crowds";
  }

  @Override
  public String about() {
    return "How much sooner 1 to 256 unequal machines reach a loss than the fastest alone, with a"
        + " server, gossip and relay.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    List<Integer> sizes = effort.quick() ? List.of(1, 4, 16) : List.of(1, 4, 16, 64, 256);
    Map<Row, List<Double>> speedups = new LinkedHashMap<>();
    rows(sizes, effort.quick()).forEach(row -> speedups.put(row, new ArrayList<>()));
    try (ExecutorService pool =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      // The search has a seed of its own, or the luckiest setting would keep its luck.
      Map<Long, BatchAndRate> ofLengths =
          searchAlone(effort.quick() ? 8 : 128, effort.seed(), pool, progress);
      Map<Crowd, BatchAndRate> ofBounds = new HashMap<>();
      for (Row row : speedups.keySet()) {
        ofBounds.computeIfAbsent(row.crowd(), crowd -> searchBound(crowd, effort.seed(), pool));
      }
      for (int i = 1; i <= (effort.quick() ? 1 : SEEDS); i++) {
        long seed = effort.seed() + i;
        Baseline alone = alone(ofLengths, seed, pool);
        Map<Row, List<Future<VirtualRun>>> started = new LinkedHashMap<>();
        for (Row row : speedups.keySet()) {
          BatchAndRate ofBound = Objects.requireNonNull(ofBounds.get(row.crowd()));
          started.put(
              row,
              row.method().equals(BOUND)
                  ? List.of(bound(row.crowd(), ofBound, seed, pool))
                  : start(row, seed, pool));
        }
        started.forEach((row, runs) -> {
          double best =
              runs.stream()
                  .map(VirtualRun::await)
                  .mapToDouble(run -> speedup(alone, run))
                  .max()
                  .orElseThrow();
          Objects.requireNonNull(speedups.get(row)).add(best);
          progress.line(text("%s, seed %d: speedup %.2f", row, seed, best));
        });
      }
    }
    return new ExperimentResult(
        List.of(claim(speedups)), List.of(table(speedups)), List.of(figure(sizes, speedups)));
  }

  private static double speedup(Baseline alone, VirtualRun run) {
    return Double.isFinite(run.loss()) ? alone.secondsTo(run.loss()) / run.seconds() : 0;
  }

  private static List<Row> rows(List<Integer> sizes, boolean quick) {
    List<Crowd> crowds = new ArrayList<>(sizes.stream().map(Crowd::mixed).toList());
    crowds.addAll(
        quick
            ? List.of(Crowd.tail(64))
            : List.of(Crowd.equal(16), Crowd.equal(64), Crowd.tail(64), Crowd.tail(256)));
    List<Row> rows = new ArrayList<>();
    for (Crowd crowd : crowds) {
      STRATEGIES.forEach(strategy -> rows.add(new Row(crowd, strategy)));
      rows.add(new Row(crowd, BOUND));
    }
    sizes.forEach(size -> rows.add(new Row(Crowd.mixed(size), DILOCO)));
    return rows;
  }

  /** The lone machine's best setting by the sequences of a run, up to so many usual lengths. */
  private Map<Long, BatchAndRate> searchAlone(
      int longest, long seed, ExecutorService pool, Progress progress) {
    Map<Long, BatchAndRate> best = new LinkedHashMap<>();
    BatchAndRate setting = new BatchAndRate(1, 0);
    for (double length = 0.125; length <= longest; length *= 2) {
      long sequences = Math.round(length * Crowd.STEPS);
      setting =
          setting.search(
              BatchAndRate::otherRatesOrLargerBatch,
              tried -> pool.submit(() -> Crowd.alone(text, seed, tried, sequences, 1)),
              VirtualRun::loss);
      best.put(sequences, setting);
      progress.line(
          text(
              "one machine, %,d sequences: batch %d, rate %.2g",
              sequences, setting.batch(), setting.rate()));
    }
    return best;
  }

  private Baseline alone(Map<Long, BatchAndRate> settings, long seed, ExecutorService pool) {
    List<Future<VirtualRun>> runs = new ArrayList<>();
    settings.forEach((sequences, setting) ->
        runs.add(pool.submit(() -> Crowd.alone(text, seed, setting, sequences, 1))));
    Baseline alone = new Baseline();
    runs.forEach(run -> alone.add(VirtualRun.await(run)));
    return alone;
  }

  private BatchAndRate searchBound(Crowd crowd, long seed, ExecutorService pool) {
    return new BatchAndRate((int) Math.round(crowd.totalSpeed()), 0)
        .search(
            BatchAndRate::otherRates, tried -> bound(crowd, tried, seed, pool), VirtualRun::loss);
  }

  private Future<VirtualRun> bound(
      Crowd crowd, BatchAndRate setting, long seed, ExecutorService pool) {
    return pool.submit(
        () -> Crowd.alone(text, seed, setting, crowd.sequences(), crowd.totalSpeed()));
  }

  /** The runs of which the best one counts. */
  private List<Future<VirtualRun>> start(Row row, long seed, ExecutorService pool) {
    long sequences = row.crowd().sequences();
    List<Future<VirtualRun>> runs = new ArrayList<>();
    for (Map<String, String> method :
        STRATEGIES.contains(row.method()) ? List.of(Map.of("strategy", row.method())) : diloco()) {
      runs.add(pool.submit(() -> row.crowd().train(text, seed, 1, sequences, method)));
    }
    return runs;
  }

  /** A grid of rates. DiLoCo gets Muon and all shards too, so that only the merging differs. */
  private static List<Map<String, String>> diloco() {
    return Stream.of("0.005", "0.01", "0.02")
        .map(rate ->
            Map.of(
                "strategy", "sync",
                "local-steps.schedule", "fixed",
                "local-steps.count", "4",
                "outer.rule", "nesterov",
                "outer.momentum", "0.6",
                "outer.rate", "1",
                "outer.weight", "1",
                "inner.rate", rate,
                "exchange.overlap", "false",
                "shards.choice", "least-visited"))
        .toList();
  }

  private static Speedups of(Map<Row, List<Double>> speedups, Row row) {
    return new Speedups(Objects.requireNonNull(speedups.get(row)), Map.of());
  }

  private static double mean(Map<Row, List<Double>> speedups, Row row) {
    return of(speedups, row).mean();
  }

  private static Claim claim(Map<Row, List<Double>> speedups) {
    Row worst =
        speedups.keySet().stream()
            .filter(row -> STRATEGIES.contains(row.method()) && row.crowd().speeds().size() > 1)
            .min(Comparator.comparingDouble(row -> mean(speedups, row)))
            .orElseThrow();
    double least = mean(speedups, worst);
    return Claim.goal(
        "with free links, every crowd and strategy has a speedup of at least " + LEAST_SPEEDUP,
        text("at worst %.2f (%s)", least, worst),
        least >= LEAST_SPEEDUP);
  }

  private static Table table(Map<Row, List<Double>> speedups) {
    return new Columns<>(speedups.keySet())
        .add("machines", row -> row.crowd().name())
        .add("sum of speeds", row -> row.crowd().totalSpeed())
        .add("method", Row::method)
        .add("speedup", row -> mean(speedups, row))
        .add("each seed", row -> of(speedups, row).toString())
        .table(
            "crowds",
            "A GPT of one layer, "
                + Crowd.WIDTH
                + " wide, with a context of 32 and a batch of 1; the bound is one optimizer with"
                + " the whole crowd's batch, at its best rate");
  }

  private static Figure figure(List<Integer> sizes, Map<Row, List<Double>> speedups) {
    List<Series> curves =
        Stream.of("async", BOUND, "gossip", DILOCO, "relay")
            .map(method ->
                Series.of(
                    method,
                    sizes,
                    Integer::doubleValue,
                    size -> mean(speedups, new Row(Crowd.mixed(size), method))))
            .toList();
    return new Figure(
        "Speeds from 1/30 to 1, on links that cost no time",
        "machines",
        "speedup over the fastest",
        true,
        true,
        curves);
  }
}
