package org.estafette.lab.experiment;

import static org.estafette.lab.experiment.ExperimentResult.text;
import static org.estafette.lab.experiment.RelayQuadratics.number;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.quadratic.QuadraticsSpec;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.simulation.Link;
import org.estafette.simulation.MessageLoss;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.SimulationPlan;
import org.estafette.topology.RelayTree;

/**
 * Asynchronous workers of unequal speed. AD-PSGD gives the fast ones more weight, which biases the
 * model; asynchronous RelaySGD counts each worker once, however often it steps.
 */
public final class RelaySpeeds implements Experiment {
  private static final int N = 16;
  private static final double DELAY = 0.5;
  private static final double LOST = 0.1;
  private static final double RATE = 0.1;

  /** RelaySGD moves slower by about the mean delay at the same rate. */
  private static final double RELAY_RATE = 0.3;

  private record Measurement(double zeta2, Series error, double last, double distance2) {}

  @Override
  public String name() {
    return "relay-speeds";
  }

  @Override
  public String about() {
    return "Workers of unequal speed that never wait: asynchronous RelaySGD still finds the"
        + " optimum, AD-PSGD is biased towards the fast workers.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    double horizon = effort.quick() ? 2000 : 4000;
    List<Measurement> all = new ArrayList<>();
    for (double zeta2 : new double[] {0.1, 1}) {
      RandomQuadratics task = QuadraticsSpec.paper(N, zeta2, effort.seed()).generate();
      all.add(relay(task, zeta2, horizon, effort, progress));
      all.add(pairwise(task, zeta2, horizon, effort, progress));
    }
    return new ExperimentResult(claims(all), List.of(table(all, horizon)), List.of(figure(all)));
  }

  /** Seconds per step, from 1 to 4: the last worker is four times slower than the first. */
  private static List<Double> speeds() {
    return IntStream.range(0, N).mapToObj(i -> 1 + 3.0 * i / (N - 1)).toList();
  }

  private static SimulationPlan simulation(Effort effort) {
    return SimulationPlan.of(N, new Link(DELAY, 0)).losing(MessageLoss.of(LOST, effort.seed()));
  }

  private static Measurement relay(
      RandomQuadratics task, double zeta2, double horizon, Effort effort, Progress progress) {
    RelayTree tree = RelayTree.of(MethodVariant.topology("binary-tree", N), 1);
    PeerPlan plan = PeerPlan.of(1, 1, Long.MAX_VALUE).withPace(PeerPlan.Pace.ASYNCHRONOUS);
    QuadraticPeers peers =
        new QuadraticPeers(task, GraphView.relay(tree), plan, RELAY_RATE, speeds());
    try (PeerSimulator simulator =
        peers.of(
            (length, precision) -> new RelaySgd(Fill.HOLD, length, precision),
            simulation(effort))) {
      return measure("RelaySGD", task, zeta2, simulator, horizon, progress);
    }
  }

  private static Measurement pairwise(
      RandomQuadratics task, double zeta2, double horizon, Effort effort, Progress progress) {
    GraphView ring = MethodVariant.gossiping(MethodVariant.topology("ring", N));
    PeerPlan plan =
        PeerPlan.of(1, 1, Long.MAX_VALUE)
            .withPace(PeerPlan.Pace.ASYNCHRONOUS)
            .withTimeout(4 * DELAY);
    QuadraticPeers peers = new QuadraticPeers(task, ring, plan, RATE, speeds());
    try (PeerSimulator simulator = peers.pairwise(simulation(effort), effort.seed())) {
      return measure("AD-PSGD", task, zeta2, simulator, horizon, progress);
    }
  }

  private static Measurement measure(
      String method,
      RandomQuadratics task,
      double zeta2,
      PeerSimulator simulator,
      double horizon,
      Progress progress) {
    String name = method + ", ζ²=" + number(zeta2);
    List<Double> times = new ArrayList<>();
    List<Double> errors = new ArrayList<>();
    simulator.start();
    double sum = 0;
    int late = 0;
    double step = horizon / 200;
    for (int k = 1; k <= 200; k++) {
      simulator.run(k * step, () -> false);
      double error = task.error(simulator.mean());
      times.add(k * step);
      errors.add(error);
      if (k > 150) {
        sum += error;
        late++;
      }
    }
    double last = sum / late;
    progress.line(text("%s: mean error %.1e over the last quarter", name, last));
    return new Measurement(
        zeta2, new Series(name, times, errors), last, simulator.consensusDistance2());
  }

  private static List<Claim> claims(List<Measurement> all) {
    double relay = Math.max(all.get(0).last(), all.get(2).last());
    double lowZeta = all.get(1).last();
    double highZeta = all.get(3).last();
    return List.of(
        new Claim(
            "asynchronous RelaySGD, speeds 1:4, 10 % lost: error below 1e-12 for ζ² = 0.1 and 1",
            text("%.1e", relay), relay < 1e-12),
        new Claim(
            "AD-PSGD plateaus at an error a million times higher",
            text("%.1e at ζ² = 0.1, %.1e at ζ² = 1", lowZeta, highZeta),
            lowZeta > 1e6 * relay && highZeta > 1e6 * relay),
        new Claim(
            "and its error is proportional to ζ² (ten times, within a third)",
            text("%.2f times", highZeta / lowZeta),
            Math.abs(highZeta / lowZeta / 10 - 1) <= 1.0 / 3));
  }

  private static Table table(List<Measurement> all, double horizon) {
    return new Table(
        "speeds",
        text(
            "n=%d, 1 to 4 s per step, messages take %.1f s, %.0f %% lost: mean of the last quarter"
                + " of %.0f s",
            N, DELAY, 100 * LOST, horizon),
        List.of("method", "ζ²", "error", "Ξ² at the end"),
        all.stream()
            .<List<Object>>map(s -> List.of(s.error().name(), s.zeta2(), s.last(), s.distance2()))
            .toList());
  }

  private static Figure figure(List<Measurement> all) {
    return new Figure(
        "Error in virtual time",
        "virtual seconds",
        "f(x̄) − f*",
        false,
        true,
        all.stream().map(Measurement::error).toList());
  }
}
