package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.experiment.PipelineTimes;
import org.estafette.training.config.RunConfig;

/** The claims about the schedules of {@code stages.conf}: in time, and in loss. */
final class Stages {
  private static final int STEPS = 1600;
  private static final int EXACT_STEPS = 50;

  /** The quick form leaves out these, of which nothing is claimed. */
  private static final Set<String> STALER =
      Set.of("dsp with queues of 4", "ouroboros with undivided batches");

  private Stages() {}

  static ExperimentResult of(FileRuns runs) {
    ExperimentResult times = new PipelineTimes(Devices.open("cpu"), runs.effort.seed()).run();
    List<Claim> claims = new ArrayList<>(List.of(exactness(runs)));
    claims.addAll(times.claims());
    runs.run(cell -> !runs.effort.quick() || !STALER.contains(cell), 1);
    claims.add(near(runs, "flush with 8-bit activations", 1));
    Stream.of("ouroboros", "dsp", "stash", "stash with NAdam")
        .forEach(cell -> claims.add(near(runs, cell, 3)));
    List<Table> tables = new ArrayList<>(times.tables());
    tables.add(
        runs.columns(runs.cells())
            .add("% above", cell -> runs.percentAbove(cell, baseline(cell)))
            .add("that of", Stages::baseline)
            .add("times as fast as one machine", cell -> STEPS / runs.of(cell).getFirst().seconds())
            .table("losses", runs.title()));
    return new ExperimentResult(
        claims, tables, runs.figure("Loss of a chain of four stages", false, runs.cells()));
  }

  private static String baseline(String cell) {
    return cell.contains("Adam") ? "flush with AdamW" : "flush";
  }

  private static Claim near(FileRuns runs, String cell, int limit) {
    double above = runs.percentAbove(cell, baseline(cell));
    return Claim.goal(
        text(
            "%s: a validation loss at most %d %% above that of %s, after the same tokens",
            cell, limit, baseline(cell)),
        text(
            "%.3f against %.3f: %+.1f %%",
            runs.mean(cell).loss(), runs.mean(baseline(cell)).loss(), above),
        above <= limit);
  }

  static Claim exactness(FileRuns runs) {
    List<Double> alone = losses(runs, 1);
    List<Double> chain = losses(runs, 4);
    double worst =
        IntStream.range(0, EXACT_STEPS)
            .mapToDouble(i -> Math.abs(chain.get(i) - alone.get(i)))
            .max()
            .orElseThrow();
    return Claim.goal(
        "a flushed chain in float32 has the losses of one machine within 1e-5, for "
            + EXACT_STEPS
            + " steps",
        text(
            "at most %.1e apart, while the loss falls from %.2f to %.2f",
            worst, alone.getFirst(), alone.getLast()),
        worst <= 1e-5);
  }

  /**
   * Every step is a round, so that its loss is reported. At the usual rate a run this short may
   * have spikes, after which even one machine is 1e-4 from itself if it adds its gradients in
   * another order.
   */
  private static List<Double> losses(FileRuns runs, int stages) {
    Map<String, String> keys =
        Map.of(
            "stages.count",
            Integer.toString(stages),
            "inner.optimizer",
            "adamw",
            "inner.rate",
            "0.001",
            "local-steps.count",
            "1",
            "evaluation.every",
            "1");
    RunConfig config = runs.config(keys, 0, (double) EXACT_STEPS / STEPS);
    return Uncheck.get(() -> VirtualRun.of("flush", config)).trainingLosses();
  }
}
