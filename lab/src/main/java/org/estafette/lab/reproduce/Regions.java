package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;

/**
 * Servers that tolerate slow links and slow workers: HALoS, ACPD and Decoupled DiLoCo, each as a
 * configured run compared with baselines. A step of a worker takes a second of virtual time.
 */
final class Regions implements Experiment {
  /** Steps of a worker, in every run. */
  private static final int STEPS = 1200;

  private static final int H = 10;

  /** Rows of a worker's batch. */
  private static final int BATCH = 32;

  /** A perceptron that classifies clusters. */
  private static final Map<String, String> TASK =
      Map.of(
          "device", "cpu",
          "tuning", "off",
          "data.kind", "mixture",
          "data.mixture", "local-methods",
          "model.kind", "mlp",
          "model.mlp.hidden", "[64]",
          "model.batch", Integer.toString(BATCH),
          "evaluation.every", "0.02",
          "evaluation.batches", "60");

  /** A server that applies the available pushes with plain SGD. */
  private static final Map<String, String> PLAIN = Map.of("outer.rule", "sgd", "outer.rate", "1");

  private static final Map<String, String> SYNC =
      Map.of(
          "strategy", "sync",
          "outer.rule", "nesterov",
          "outer.rate", "0.7",
          "outer.momentum", "0.9");

  @Override
  public String name() {
    return "regions";
  }

  @Override
  public String about() {
    return "Servers for slow links and slow workers: one for each region (HALoS), one that answers"
        + " the first half (ACPD), and one that merges fragments from a quorum (Decoupled DiLoCo).";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    return new Comparison(effort, progress).result();
  }

  /** One execution of the experiment. */
  private static final class Comparison {
    private final Effort effort;
    private final Progress progress;
    private final List<List<Object>> rows = new ArrayList<>();
    private final List<Claim> claims = new ArrayList<>();

    Comparison(Effort effort, Progress progress) {
      this.effort = effort;
      this.progress = progress;
    }

    ExperimentResult result() {
      List<Series> curves = regions();
      stragglers();
      quorum();
      radialMean();
      return new ExperimentResult(
          claims,
          List.of(
              new Table(
                  "runs",
                  "Runs (time in steps of a worker, bytes in both directions)",
                  List.of("setting", "run", "loss", "time", "bytes per token"),
                  rows)),
          List.of(
              new Figure(
                  "Two regions of four workers, 30 steps' time apart",
                  "time in steps of a worker",
                  "validation loss in nats",
                  true,
                  false,
                  curves)));
    }

    /** The means over the seeds, with the curve of the last. */
    private VirtualRun run(
        String setting, String name, int workers, List<Map<String, String>> settings) {
      Map<String, String> all = new LinkedHashMap<>(TASK);
      all.put("tokens", Long.toString((long) STEPS * workers * BATCH));
      all.put("workers.count", Integer.toString(workers));
      all.put("local-steps.count", Integer.toString(H));
      all.put("local-steps.dynamic", "false");
      settings.forEach(all::putAll);
      int seeds = effort.quick() ? 1 : 3;
      double loss = 0;
      double seconds = 0;
      double bytes = 0;
      Series curve = new Series(name, List.of(), List.of());
      for (int seed = 0; seed < seeds; seed++) {
        all.put("seed", Long.toString(1 + seeds * effort.seed() + seed));
        VirtualRun run = train(name, all);
        loss += run.loss() / seeds;
        seconds += run.seconds() / seeds;
        bytes += run.bytesPerToken() / seeds;
        curve = run.curve();
      }
      rows.add(List.of(setting, name, loss, seconds, bytes));
      progress.line(
          String.format(
              Locale.ROOT,
              "%s, %s: loss %.3f after %.0f steps' time",
              setting,
              name,
              loss,
              seconds));
      return new VirtualRun(loss, seconds, bytes, curve, List.of());
    }

    private static VirtualRun train(String name, Map<String, String> settings) {
      try {
        return VirtualRun.of(name, settings);
      } catch (UnreadableDataException e) {
        throw new IllegalStateException("generated data", e);
      }
    }

    /** HALoS (ICML 2025). */
    private List<Series> regions() {
      String setting = "two regions, 30 steps apart";
      Map<String, String> far =
          Map.of("simulation.latency", "30s", "simulation.regions.count", "2");
      Map<String, String> own =
          Map.of(
              "outer.rule",
              "delayed-nesterov",
              "outer.rate",
              "1",
              "outer.period",
              "4",
              "outer.weight",
              "auto");
      Map<String, String> servers =
          Map.of("simulation.regions.servers", "true", "regions.pushes", "16");
      VirtualRun halos =
          run(
              setting,
              "a server for each region",
              8,
              List.of(far, own, servers, Map.of("outer.momentum", "0.6")));
      VirtualRun one =
          run(setting, "one server", 8, List.of(far, own, Map.of("outer.momentum", "0.5")));
      VirtualRun rounds = run(setting, "synchronous rounds", 8, List.of(far, SYNC));
      claim(
          "HALoS: a server per region comes within 3 % of the loss of one asynchronous server in at"
              + " most 0.65 of its time",
          halos, one, 1.03, 0.65);
      claim(
          "HALoS: and within 3 % of the loss of synchronous rounds in at most 0.2 of their time",
          halos, rounds, 1.03, 0.2);
      return List.of(halos.curve(), one.curve(), rounds.curve());
    }

    private void claim(
        String text, VirtualRun method, VirtualRun other, double maxLoss, double maxTime) {
      double loss = method.loss() / other.loss();
      double time = method.seconds() / other.seconds();
      claims.add(
          Claim.of(
              text,
              loss <= maxLoss && time <= maxTime,
              "%.3f of the loss, %.2f of the time",
              loss,
              time));
    }

    /** ACPD (arXiv 1910.04235). */
    private void stragglers() {
      String setting = "workers slow at random";
      Map<String, String> jitter = Map.of("simulation.jitter", "1.5");
      VirtualRun first =
          run(
              setting,
              "the first 2 of 4, top-k",
              4,
              List.of(
                  jitter,
                  PLAIN,
                  Map.of(
                      "outer.weight", "1",
                      "grace.quorum", "2",
                      "grace.together", "10",
                      "exchange.codec", "top-k")));
      VirtualRun rounds = run(setting, "synchronous rounds", 4, List.of(jitter, SYNC));
      claim(
          "ACPD: a server that answers the first half of the workers, sparse both ways, comes"
              + " within 3 % of the loss of synchronous rounds in at most 0.8 of their time",
          first, rounds, 1.03, 0.8);
      double bytes = first.bytesPerToken() / rounds.bytesPerToken();
      claims.add(
          Claim.of("ACPD: and with at most 0.35 of the bytes", bytes <= 0.35, "%.3f", bytes));
    }

    /** Decoupled DiLoCo (arXiv 2604.21428). */
    private void quorum() {
      Map<String, String> merging =
          Map.of(
              "outer.weight", "0.35",
              "grace.quorum", "4",
              "grace.window", "2s",
              "exchange.codec", "fragments");
      Map<String, String> faulty =
          Map.of(
              "workers.speeds", "[1, 1, 1, 1, 1, 1, 1, 0.1]",
              "simulation.deaths", "[{ at = 200, slot = 2 }]");
      VirtualRun healthy =
          run("equal workers", "fragments from a quorum", 8, List.of(PLAIN, merging));
      String setting = "one of 8 slow, one dead";
      VirtualRun decoupled =
          run(setting, "fragments from a quorum", 8, List.of(faulty, PLAIN, merging));
      VirtualRun rounds = run(setting, "synchronous rounds", 8, List.of(faulty, SYNC));
      claim(
          "Decoupled DiLoCo: a dead worker and one at a tenth of the speed cost only their share of"
              + " the work, a third more time",
          decoupled,
          healthy,
          1.03,
          1.4);
      claims.add(
          new Claim(
              "Decoupled DiLoCo: with them, synchronous rounds take at least 5 times as long",
              String.format(Locale.ROOT, "%.1f", rounds.seconds() / decoupled.seconds()),
              rounds.seconds() >= 5 * decoupled.seconds()));
    }

    /** The radial-directional mean of the same paper. */
    private void radialMean() {
      Map<String, Double> losses = new LinkedHashMap<>();
      for (String rule : List.of("mean", "radial-mean")) {
        for (int workers : new int[] {2, 16}) {
          Map<String, String> settings =
              Map.of("outer.aggregation.rule", rule, "outer.momentum", "0.5");
          losses.put(
              rule + workers,
              run(workers + " workers in rounds", rule, workers, List.of(SYNC, settings)).loss());
        }
      }
      double many = Objects.requireNonNull(losses.get("radial-mean16"));
      double radial = many / Objects.requireNonNull(losses.get("radial-mean2"));
      double means = many / Objects.requireNonNull(losses.get("mean16"));
      claims.add(
          new Claim(
              "radial mean: at the same outer rate, 16 workers reach a loss no higher than 2"
                  + " workers, and 5 % lower than with the plain mean",
              String.format(
                  Locale.ROOT, "%.3f of the loss of 2 workers, %.3f of the mean's", radial, means),
              radial <= 1 && means <= 0.95));
    }
  }
}
