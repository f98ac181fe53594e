package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.device.Devices;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.experiment.PipelineTimes;

/** Compares the schedules of a chain of four stages: in time, and in the loss of a small GPT. */
final class Stages implements Experiment {
  private static final int STAGES = 4;
  private static final int BATCH = 8;
  private static final int STEPS = 1600;
  private static final int EXACT_STEPS = 50;

  private static final String SCHEDULE = "stages.schedule";
  private static final String OPTIMIZER = "inner.optimizer";
  private static final String FLUSH = "flush";
  private static final String FLUSH_ADAMW = "flush with AdamW";

  /**
   * A way to train.
   *
   * @param baseline the name of the variant that it is compared with
   * @param limit percent by which its loss may be higher; 0 if nothing is claimed
   */
  private record Variant(String name, String baseline, int limit, Map<String, String> settings) {}

  private static final List<Variant> CLAIMED =
      List.of(
          new Variant(FLUSH, FLUSH, 0, Map.of()),
          new Variant(
              "flush with 8-bit activations", FLUSH, 1, Map.of("stages.activations", "8bit")),
          new Variant("ouroboros", FLUSH, 3, Map.of(SCHEDULE, "ouroboros")),
          new Variant("dsp", FLUSH, 3, Map.of(SCHEDULE, "dsp")),
          new Variant("stash", FLUSH, 3, Map.of(SCHEDULE, "stash")),
          new Variant(FLUSH_ADAMW, FLUSH_ADAMW, 0, Map.of(OPTIMIZER, "adamw")),
          new Variant(
              "stash with NAdam", FLUSH_ADAMW, 3, Map.of(SCHEDULE, "stash", OPTIMIZER, "nadam")));

  /** These show what more staleness costs. */
  private static final List<Variant> STALER =
      List.of(
          new Variant(
              "dsp with queues of 4", FLUSH, 0, Map.of(SCHEDULE, "dsp", "stages.queue", "4")),
          new Variant(
              "ouroboros with undivided batches",
              FLUSH,
              0,
              Map.of(SCHEDULE, "ouroboros", "stages.micro-batch", Integer.toString(BATCH))));

  private final String text;

  /**
   * @param text file, folder or zip; empty for the JDK's sources
   */
  Stages(String text) {
    this.text = text;
  }

  @Override
  public String name() {
    return "stages";
  }

  @Override
  public String about() {
    return "Schedules for a model in four stages, in time and in loss: a flush, Ouroboros, DSP and"
        + " weight stashing.";
  }

  private GptTask task(int steps) {
    return new GptTask(STAGES, 2, 64, 32, steps, text);
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    List<Variant> variants = new ArrayList<>(CLAIMED);
    if (!effort.quick()) {
      variants.addAll(STALER);
    }
    ExperimentResult times = new PipelineTimes(Devices.open("cpu"), effort.seed()).run();
    List<Claim> claims = new ArrayList<>();
    Map<String, List<VirtualRun>> runs;
    try (ExecutorService pool =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      claims.add(exactness(pool, effort.seed() + 1));
      runs = train(pool, variants, effort, progress);
    }
    claims.addAll(times.claims());
    variants.stream().filter(v -> v.limit() > 0).forEach(v -> claims.add(claim(v, runs)));
    List<Table> tables = new ArrayList<>(times.tables());
    tables.add(table(variants, runs));
    Figure curves =
        new Figure(
            "Loss of a chain of four stages",
            "virtual seconds",
            "validation loss in nats per byte",
            false,
            false,
            runs.values().stream().map(seeds -> seeds.getFirst().curve()).toList());
    return new ExperimentResult(claims, tables, List.of(curves));
  }

  /**
   * Every step is a round, so that its loss is reported. At the usual rate a run this short may
   * have spikes, after which even one machine is 1e-4 from itself if it adds its gradients in
   * another order.
   */
  Claim exactness(ExecutorService pool, long seed) {
    List<Future<VirtualRun>> started =
        IntStream.of(1, STAGES)
            .mapToObj(stages ->
                Map.of(
                    "stages.count",
                    Integer.toString(stages),
                    OPTIMIZER,
                    "adamw",
                    "inner.rate",
                    "0.001",
                    "local-steps.count",
                    "1",
                    "evaluation.every",
                    "1"))
            .map(settings -> pool.submit(() -> train(FLUSH, EXACT_STEPS, seed, settings)))
            .toList();
    List<Double> alone = VirtualRun.await(started.getFirst()).trainingLosses();
    List<Double> chain = VirtualRun.await(started.getLast()).trainingLosses();
    double worst =
        IntStream.range(0, EXACT_STEPS)
            .mapToDouble(i -> Math.abs(chain.get(i) - alone.get(i)))
            .max()
            .orElseThrow();
    return Claim.ofGoal(
        "a flushed chain in float32 has the losses of one machine within 1e-5, for "
            + EXACT_STEPS
            + " steps",
        worst <= 1e-5,
        "at most %.1e apart, while the loss falls from %.2f to %.2f",
        worst,
        alone.getFirst(),
        alone.getLast());
  }

  /** For each variant, a run for each seed. */
  private Map<String, List<VirtualRun>> train(
      ExecutorService pool, List<Variant> variants, Effort effort, Progress progress) {
    Map<String, List<Future<VirtualRun>>> started = new LinkedHashMap<>();
    for (Variant v : variants) {
      started.put(
          v.name(),
          IntStream.rangeClosed(1, effort.quick() ? 1 : 2)
              .mapToObj(
                  i -> pool.submit(() -> train(v.name(), STEPS, effort.seed() + i, v.settings())))
              .toList());
    }
    Map<String, List<VirtualRun>> runs = new LinkedHashMap<>();
    started.forEach((name, seeds) -> {
      List<VirtualRun> done = seeds.stream().map(VirtualRun::await).toList();
      runs.put(name, done);
      progress.line(
          name + ": " + done.stream().map(VirtualRun::toString).collect(Collectors.joining("; ")));
    });
    return runs;
  }

  private VirtualRun train(String name, int steps, long seed, Map<String, String> settings)
      throws UnreadableDataException {
    Map<String, String> all = new HashMap<>();
    all.put("stages.count", Integer.toString(STAGES));
    all.put("model.batch", Integer.toString(BATCH));
    all.putAll(settings);
    return task(steps).train(name, 1, 1, seed, all);
  }

  private static double loss(String name, Map<String, List<VirtualRun>> runs) {
    return runs.getOrDefault(name, List.of()).stream()
        .mapToDouble(VirtualRun::loss)
        .average()
        .orElseThrow();
  }

  private static double percentAbove(Variant v, Map<String, List<VirtualRun>> runs) {
    return 100 * (loss(v.name(), runs) / loss(v.baseline(), runs) - 1);
  }

  private static Claim claim(Variant v, Map<String, List<VirtualRun>> runs) {
    double above = percentAbove(v, runs);
    return Claim.ofGoal(
        v.name()
            + ": a validation loss at most "
            + v.limit()
            + " % above that of "
            + v.baseline()
            + ", after the same tokens",
        above <= v.limit(),
        "%.3f against %.3f: %+.1f %%",
        loss(v.name(), runs),
        loss(v.baseline(), runs),
        above);
  }

  private Table table(List<Variant> variants, Map<String, List<VirtualRun>> runs) {
    List<List<Object>> rows = new ArrayList<>();
    for (Variant v : variants) {
      List<VirtualRun> seeds = runs.getOrDefault(v.name(), List.of());
      rows.add(
          List.of(
              v.name(),
              loss(v.name(), runs),
              seeds.stream()
                  .map(run -> String.format(Locale.ROOT, "%.3f", run.loss()))
                  .collect(Collectors.joining(", ")),
              percentAbove(v, runs),
              v.baseline(),
              STEPS / seeds.getFirst().seconds()));
    }
    return new Table(
        "losses",
        String.format(
            Locale.ROOT,
            "%s; %,d steps of %d sequences, with the choices of tuning",
            task(STEPS),
            STEPS,
            BATCH),
        List.of(
            "run",
            "validation loss",
            "of each seed",
            "% above",
            "that of",
            "times as fast as one machine"),
        rows);
  }
}
