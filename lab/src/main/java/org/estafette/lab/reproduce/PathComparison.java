package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Table;

/**
 * Compares DiPaCo (arXiv 2403.10616) with a dense model of a path's size, when every worker takes
 * the same number of steps. The paths have a worker each, and the dense model has one. The table
 * also shows what the dense model reaches with as many workers as the paths have together.
 */
final class PathComparison implements Experiment {
  private static final int PATHS = 4;

  /** The lead that counts. It is far more than the router can give away by reading a prefix. */
  private static final double MARGIN = 0.02;

  private record Variant(String name, int workers, Map<String, String> settings) {}

  private static final List<Variant> VARIANTS =
      List.of(
          // The dense models get the weights that paths have.
          new Variant("dense", 1, Map.of("outer.weight", "by-speed")),
          new Variant("2 × 2 paths, asynchronous", PATHS, Map.of("paths.modules", "2x2")),
          new Variant(
              "2 × 2 paths, synchronous",
              PATHS,
              Map.of("paths.modules", "2x2", "strategy", "sync")),
          new Variant("dense, with all four workers", PATHS, Map.of("outer.weight", "by-speed")));

  private final String text;

  /**
   * @param text file, folder or zip; empty for the JDK's sources
   */
  PathComparison(String text) {
    this.text = text;
  }

  @Override
  public String name() {
    return "paths";
  }

  @Override
  public String about() {
    return "Compares 2 × 2 paths (DiPaCo) with a dense model of a path's size, at equal steps per"
        + " worker.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    GptTask task = new GptTask(2, 2, 32, 64, effort.quick() ? 750 : 1500, text);
    List<VirtualRun> runs = new ArrayList<>();
    List<List<Object>> rows = new ArrayList<>();
    try (ExecutorService pool =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      List<Future<VirtualRun>> started =
          VARIANTS.stream()
              .map(v ->
                  pool.submit(() ->
                      task.train(
                          v.name(), v.workers(), v.workers(), effort.seed() + 1, v.settings())))
              .toList();
      for (Variant variant : VARIANTS) {
        VirtualRun run = VirtualRun.await(started.get(runs.size()));
        runs.add(run);
        rows.add(
            List.of(
                variant.name(),
                variant.workers(),
                run.loss(),
                run.loss() - runs.getFirst().loss()));
        progress.line(String.format(Locale.ROOT, "%-30s %s", variant.name(), run));
      }
    }
    return new ExperimentResult(
        List.of(
            beats(runs.get(1), runs.getFirst(), runs.getLast()),
            beats(runs.get(2), runs.getFirst(), runs.getLast())),
        List.of(
            new Table(
                "paths",
                String.format(Locale.ROOT, "%s; every worker takes %,d steps", task, task.steps()),
                List.of("model", "workers", "loss", "above dense"),
                rows)),
        List.of(
            new Figure(
                "Loss by the steps of a worker",
                "steps",
                "validation loss in nats per byte",
                false,
                false,
                runs.stream().map(VirtualRun::curve).toList())));
  }

  private static Claim beats(VirtualRun paths, VirtualRun dense, VirtualRun denseOfAll) {
    return Claim.ofGoal(
        paths.curve().name()
            + ", a worker each: a validation loss at least "
            + MARGIN
            + " below that of a dense model of a path's size, whose worker takes as many steps",
        paths.loss() <= dense.loss() - MARGIN,
        "%.3f against %.3f; with all four workers, the dense model reaches %.3f",
        paths.loss(),
        dense.loss(),
        denseOfAll.loss());
  }
}
