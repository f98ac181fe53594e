package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.lab.experiment.ClaimsExperiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.experiment.compression.CompressionClaims;

/** The claims about codecs, and our goals for the strongest. */
final class Compression {
  private static final String NONE = "none";
  private static final String STRONGEST = "fragments";
  private static final String LONGER = "fragments, 1.5 times the tokens";

  private Compression() {}

  /** Runs {@code compression.conf}, and checks each method's claims on a problem of its own. */
  static ExperimentResult ofAll(FileRuns runs) {
    runs.run(_ -> true, 1 / 3.0);
    ExperimentResult methods =
        new ClaimsExperiment("", "", CompressionClaims.all()).run(runs.effort, runs.progress);
    return new ExperimentResult(
        methods.claims(), List.of(table(runs), methods.tables().getFirst()), figure(runs));
  }

  /** Runs {@code compression-large.conf}; its longer run only if the other ends above float32. */
  static ExperimentResult ofStrongest(FileRuns runs) {
    double quick = 976 / 2930.0; // It is a third, in whole steps.
    runs.run(cell -> !cell.equals(LONGER), quick);
    if (Double.isNaN(speedup(runs, STRONGEST))) {
      runs.run(LONGER::equals, quick);
    }
    double bytes = 1 / timesFewer(runs, STRONGEST);
    double above = runs.percentAbove(STRONGEST, NONE);
    double speedup = speedup(runs, runs.cells().getLast());
    List<Claim> goals =
        List.of(
            Claim.goal(
                "at most 0.01 of float32's bytes, both ways", text("%.4f", bytes), bytes <= 0.01),
            Claim.goal(
                "a validation loss at most 1 % higher after the same tokens",
                text(
                    "%.3f against %.3f: %+.1f %%",
                    runs.mean(STRONGEST).loss(), runs.mean(NONE).loss(), above),
                above <= 1),
            Claim.goal(
                "float32's final loss reached at least 20 times faster",
                text(Double.isNaN(speedup) ? "not reached" : "%.1f times", speedup),
                speedup >= 20));
    return new ExperimentResult(goals, List.of(table(runs)), figure(runs));
  }

  private static double timesFewer(FileRuns runs, String codec) {
    return runs.mean(NONE).bytesPerToken() / runs.mean(codec).bytesPerToken();
  }

  private static double speedup(FileRuns runs, String codec) {
    VirtualRun baseline = runs.of(NONE).getFirst();
    return baseline.secondsTo(baseline.loss())
        / runs.of(codec).getFirst().secondsTo(baseline.loss());
  }

  private static Table table(FileRuns runs) {
    return runs.columns(runs.cells())
        .add("bytes per token", codec -> runs.mean(codec).bytesPerToken())
        .add("times fewer", codec -> timesFewer(runs, codec))
        .add("% above none", codec -> runs.percentAbove(codec, NONE))
        .add("times sooner at the loss of none", codec -> speedup(runs, codec))
        .table("codecs", runs.title());
  }

  private static List<Figure> figure(FileRuns runs) {
    return runs.figure("Loss over slow links", true, runs.cells());
  }
}
