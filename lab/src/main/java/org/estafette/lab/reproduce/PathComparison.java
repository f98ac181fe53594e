package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Table;

/** The claims about {@code paths.conf}. */
final class PathComparison {
  /** The lead that counts. It is far more than the router can give away by reading a prefix. */
  private static final double MARGIN = 0.02;

  private PathComparison() {}

  static ExperimentResult of(FileRuns runs) {
    runs.run(_ -> true, 0.5);
    Table table =
        runs.columns(runs.cells())
            .add("above dense", cell -> runs.mean(cell).loss() - runs.mean("dense").loss())
            .table("paths", runs.title());
    return new ExperimentResult(
        List.of(beats(runs, "2 × 2 paths, asynchronous"), beats(runs, "2 × 2 paths, synchronous")),
        List.of(table),
        runs.figure("Loss if a step takes a second", false, runs.cells()));
  }

  private static Claim beats(FileRuns runs, String paths) {
    double loss = runs.mean(paths).loss();
    double dense = runs.mean("dense").loss();
    return Claim.goal(
        paths
            + ", a worker each: a validation loss at least "
            + MARGIN
            + " below that of a dense model of a path's size, whose worker takes as many steps",
        text(
            "%.3f against %.3f; with all four workers, the dense model reaches %.3f",
            loss, dense, runs.mean("dense, with all four workers").loss()),
        loss <= dense - MARGIN);
  }
}
