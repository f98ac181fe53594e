package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Table;

/** The claims of HALoS, ACPD and Decoupled DiLoCo about {@code regions.conf}. */
final class Regions {
  private Regions() {}

  static ExperimentResult of(FileRuns runs) {
    runs.run(_ -> true, 1);
    VirtualRun halos = runs.mean("two regions, a server for each");
    VirtualRun half = runs.mean("stragglers, the first half");
    VirtualRun rounds = runs.mean("stragglers, rounds");
    VirtualRun quorum = runs.mean("one slow and one dead, a quorum");
    double bytes = half.bytesPerToken() / rounds.bytesPerToken();
    double slower = runs.mean("one slow and one dead, rounds").seconds() / quorum.seconds();
    double many = runs.mean("16 workers, radial-mean").loss();
    double radial = many / runs.mean("2 workers, radial-mean").loss();
    double means = many / runs.mean("16 workers, mean").loss();
    List<Claim> claims =
        List.of(
            near(
                "HALoS: a server per region comes within 3 % of the loss of one asynchronous server"
                    + " in at most 0.65 of its time",
                halos, runs.mean("two regions, one server"), 0.65),
            near(
                "HALoS: and within 3 % of the loss of synchronous rounds in at most 0.2 of their"
                    + " time",
                halos, runs.mean("two regions, rounds"), 0.2),
            near(
                "ACPD: a server that answers the first half of the workers, sparse both ways, comes"
                    + " within 3 % of the loss of synchronous rounds in at most 0.8 of their time",
                half, rounds, 0.8),
            new Claim(
                "ACPD: and with at most 0.35 of the bytes", text("%.3f", bytes), bytes <= 0.35),
            near(
                "Decoupled DiLoCo: a dead worker and one at a tenth of the speed cost only their"
                    + " share of the work, a third more time",
                quorum,
                runs.mean("equal workers, a quorum"),
                1.4),
            new Claim(
                "Decoupled DiLoCo: with them, synchronous rounds take at least 5 times as long",
                text("%.1f", slower),
                slower >= 5),
            new Claim(
                "radial mean: at the same outer rate, 16 workers reach a loss no higher than 2"
                    + " workers, and 5 % lower than with the plain mean",
                text("%.3f of the loss of 2 workers, %.3f of the mean's", radial, means),
                radial <= 1 && means <= 0.95));
    Table table =
        runs.columns(runs.cells())
            .add("bytes per token", cell -> runs.mean(cell).bytesPerToken())
            .table("runs", runs.title());
    List<String> far =
        runs.cells().stream().filter(cell -> cell.startsWith("two regions")).toList();
    return new ExperimentResult(
        claims,
        List.of(table),
        runs.figure("Two regions of four workers, 30 steps apart", true, far));
  }

  /** The method has at most 1.03 of the other's loss, and at most that share of its time. */
  private static Claim near(String text, VirtualRun method, VirtualRun other, double maxTime) {
    double loss = method.loss() / other.loss();
    double time = method.seconds() / other.seconds();
    return new Claim(
        text,
        text("%.3f of the loss, %.2f of the time", loss, time),
        loss <= 1.03 && time <= maxTime);
  }
}
