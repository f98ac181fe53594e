package org.estafette.lab.experiment;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelayGrad;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.quadratic.QuadraticsSpec;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.simulation.Link;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.SimulationPlan;
import org.estafette.topology.Graph;
import org.estafette.topology.RelayTiming;
import org.estafette.topology.RelayTree;

/**
 * An inner worker of a relay tree dies. Without repair the tree falls apart. With repair the
 * survivors reach their own optimum, and with a replacement the global one.
 */
public final class RelayFailure implements Experiment {
  private static final int N = 16;
  private static final int DEAD = 3;
  private static final double DEATH_TIME = 300;
  private static final double DETECTION_SECONDS = 10;
  private static final double LATENCY = 0.01;

  private record Measurement(
      String name,
      Series error,
      Series distance,
      double errorAfterRepair,
      double finalError,
      double finalDistance) {}

  @Override
  public String name() {
    return "relay-failure";
  }

  @Override
  public String about() {
    return "An inner worker of a relay tree dies: with repair, the survivors converge to their own"
        + " optimum; without it, the subtrees never agree.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    long rounds = effort.quick() ? 900 : 1500;
    RandomQuadratics task = QuadraticsSpec.paper(N, 1, effort.seed()).generate();
    RandomQuadratics survivors = task.only(survivors());
    Graph graph = MethodVariant.topology("binary-tree", N);
    RelayTree tree = RelayTree.of(graph, 1);
    double rate = 0.1 * tree.correction(RelayTiming.SYNCHRONOUS);
    PeerPlan plan = PeerPlan.of(1, 1, rounds).withTimeout(0.5);
    List<Double> speeds = Collections.nCopies(N, 1.0);
    QuadraticPeers models = new QuadraticPeers(task, GraphView.relay(tree), plan, rate, speeds);
    QuadraticPeers gradients = new QuadraticPeers(task, GraphView.relay(tree), plan, 0.1, speeds);
    SimulationPlan known = SimulationPlan.of(N, new Link(LATENCY, 0));
    SimulationPlan dies = known.dying(DETECTION_SECONDS, death(Double.POSITIVE_INFINITY));
    SimulationPlan unnoticed = known.dying(1e12, death(Double.POSITIVE_INFINITY));
    SimulationPlan replaced = known.dying(DETECTION_SECONDS, death(50));
    QuadraticPeers.Method hold = (n, precision) -> new RelaySgd(Fill.HOLD, n, precision);
    QuadraticPeers.Method half = (n, precision) -> new RelaySgd(Fill.HALF, n, precision);
    QuadraticPeers.Method grad = RelayGrad::new;
    List<Measurement> all = new ArrayList<>();
    all.add(measure("repaired", hold, models, dies, survivors, progress));
    all.add(measure("replaced", hold, models, replaced, task, progress));
    all.add(measure("no repair, half step", half, models, unnoticed, survivors, progress));
    all.add(measure("no repair, hold", hold, models, unnoticed, survivors, progress));
    all.add(measure("RelaySGD/Grad, repaired", grad, gradients, dies, survivors, progress));
    return new ExperimentResult(claims(all), List.of(table(all, rounds)), figures(all));
  }

  private static int[] survivors() {
    return IntStream.range(0, N).filter(i -> i != DEAD).toArray();
  }

  private static List<SimulationPlan.Death> death(double downtime) {
    return List.of(new SimulationPlan.Death(DEATH_TIME, DEAD, downtime));
  }

  private static Measurement measure(
      String name,
      QuadraticPeers.Method method,
      QuadraticPeers peers,
      SimulationPlan plan,
      RandomQuadratics against,
      Progress progress) {
    List<Double> times = new ArrayList<>();
    List<Double> errors = new ArrayList<>();
    List<Double> distances = new ArrayList<>();
    double errorAfterRepair = Double.NaN;
    try (PeerSimulator simulator = peers.of(method, plan)) {
      simulator.start();
      for (double t = 10; !simulator.finished() && t < 1e5; t += 10) {
        simulator.run(t, simulator::finished);
        times.add(t);
        errors.add(against.error(simulator.mean()));
        distances.add(simulator.consensusDistance2());
        if (Double.isNaN(errorAfterRepair) && t >= DEATH_TIME + DETECTION_SECONDS + 200) {
          errorAfterRepair = errors.getLast();
        }
      }
    }
    Measurement seen =
        new Measurement(
            name,
            new Series(name, times, errors),
            new Series(name, times, distances),
            errorAfterRepair,
            errors.getLast(),
            distances.getLast());
    progress.line(
        text("%s: error %.1e, Ξ² %.1e at the end", name, seen.finalError(), seen.finalDistance()));
    return seen;
  }

  private static List<Claim> claims(List<Measurement> all) {
    Measurement repaired = all.get(0);
    Measurement replaced = all.get(1);
    Measurement alone = all.get(2);
    Measurement gradients = all.get(4);
    return List.of(
        new Claim(
            "repaired: 200 rounds later the survivors are within 1e-6 of their own optimum",
            text("error %.1e", repaired.errorAfterRepair()),
            repaired.errorAfterRepair() < 1e-6),
        new Claim(
            "repaired: the survivors reach consensus at their optimum (error and Ξ² below 1e-15)",
            text("error %.1e, Ξ² %.1e", repaired.finalError(), repaired.finalDistance()),
            repaired.finalError() < 1e-15 && repaired.finalDistance() < 1e-15),
        new Claim(
            "replaced: all sixteen end at the global optimum (error and Ξ² below 1e-15)",
            text("error %.1e, Ξ² %.1e", replaced.finalError(), replaced.finalDistance()),
            replaced.finalError() < 1e-15 && replaced.finalDistance() < 1e-15),
        new Claim(
            "without repair the subtrees do not agree: Ξ² above 0.01 at ζ² = 1",
            text("Ξ² %.2f", alone.finalDistance()),
            alone.finalDistance() > 0.01),
        new Claim(
            "RelaySGD/Grad never regains consensus, even with repair: Ξ² above 1e-8",
            text("Ξ² %.1e", gradients.finalDistance()),
            gradients.finalDistance() > 1e-8));
  }

  private static Table table(List<Measurement> all, long rounds) {
    return new Table(
        "failure",
        text(
            "Binary tree, n=%d, ζ²=1: worker %d dies at t=%.0f, noticed %.0f s later; after %d"
                + " rounds",
            N, DEAD, DEATH_TIME, DETECTION_SECONDS, rounds),
        List.of(
            "what is done", "error 200 s after the repair", "error at the end", "Ξ² at the end"),
        all.stream()
            .<List<Object>>map(
                s -> List.of(s.name(), s.errorAfterRepair(), s.finalError(), s.finalDistance()))
            .toList());
  }

  private static List<Figure> figures(List<Measurement> all) {
    return List.of(
        new Figure(
            "Error relative to the optimum of the final workers",
            "virtual seconds",
            "f(x̄) − f*",
            false,
            true,
            all.stream().map(Measurement::error).toList()),
        new Figure(
            "Consensus distance",
            "virtual seconds",
            "Ξ²",
            false,
            true,
            all.stream().map(Measurement::distance).toList()));
  }
}
