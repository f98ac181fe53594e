package org.estafette.lab.chaos;

import java.util.List;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.server.Doubts;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.Link;
import org.estafette.simulation.ServerSimulator;
import org.estafette.simulation.SimulatedServerParts;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.SimulationListener;
import org.estafette.simulation.SimulationPlan;
import org.estafette.simulation.StepTime;

/**
 * Runs a case with its bad worker and without. The loss must be within 5 % of the other run's, or
 * the run must doubt that worker and know a version without its garbage. The other run must doubt
 * nobody.
 */
public final class BadWorkerRun {
  private static final double TOLERANCE = 1.05;

  /** Virtual seconds; the slowest worker alone would need a fifth of them. */
  private static final double HORIZON = 20_000;

  public enum Ending {
    /** With a loss close to that of the run without it. */
    UNHARMED,
    /** Otherwise, but the run names the worker and a good version. */
    DOUBTED,
    /** Neither. */
    SPOILED
  }

  /**
   * The outcome of a case.
   *
   * @param lossRatio its loss divided by that of the run without the bad worker; NaN if it has not
   *     finished
   * @param falseAlarms the doubts of the run without the bad worker
   */
  public record Result(
      BadWorkerCase run, Ending ending, double lossRatio, List<Doubts.Doubt> falseAlarms) {
    /** Whether both runs have ended as they should. */
    public boolean good() {
      return ending != Ending.SPOILED && falseAlarms.isEmpty();
    }
  }

  private final BadWorkerCase run;
  private final PeerId bad;
  private final Doubts doubts = new Doubts();
  private boolean roundIsBad;
  private long lastGoodVersion = Long.MAX_VALUE;

  private BadWorkerRun(BadWorkerCase run) {
    this.run = run;
    this.bad = PeerId.worker(run.badSlot());
  }

  public static Result of(long seed) {
    return new BadWorkerRun(BadWorkerCase.of(seed)).result();
  }

  private Result result() {
    Doubts ofHonest = new Doubts();
    double without = loss(run.workers() - 1, -1, (at, who, decision) -> ofHonest.decided(decision));
    double ratio = loss(run.workers(), run.badSlot(), this::decided) / without;
    boolean doubted =
        doubts.all().stream()
            .anyMatch(d ->
                d.worker().equals(bad)
                    && d.goodVersion() != null
                    && d.goodVersion() <= lastGoodVersion);
    Ending ending =
        ratio <= TOLERANCE ? Ending.UNHARMED : doubted ? Ending.DOUBTED : Ending.SPOILED;
    return new Result(run, ending, ratio, ofHonest.all());
  }

  private void decided(double at, PeerId who, Decision decision) {
    if (!who.isServer()) {
      return;
    }
    doubts.decided(decision);
    if (decision instanceof Decision.Assigned a && a.worker().equals(bad)) {
      TrainOrder order = a.assignment().order();
      roundIsBad =
          order.scheduleStep() + (order.steps() - 1) * order.scheduleStride() >= run.badFrom();
    } else if (decision instanceof Decision.Applied a
        && a.header().sender().equals(bad)
        && roundIsBad) {
      lastGoodVersion = Math.min(lastGoodVersion, a.version() - 1);
    }
  }

  /** NaN if the run does not finish. */
  private double loss(int workers, int badSlot, SimulationListener listener) {
    Server server = run.server(workers);
    VectorPool pool =
        VectorPool.unbounded("bad worker", Precision.FLOAT64, BadWorkerCase.DIMENSION);
    try (ServerSimulator simulator =
        new ServerSimulator(
            SimulationPlan.of(workers, new Link(0.01, 0)),
            new SimulatedServerParts(server, new FifoQueue(QueueOptions.of(64, 1))),
            (slot, incarnation) ->
                new SimulatedWorkerParts<>(
                    new LocalSgdWorker(1, Double.POSITIVE_INFINITY, Double.NaN),
                    run.trainer(slot == badSlot),
                    StepTime.constant(slot == badSlot ? 1 / run.badSpeed() : 1 + 0.03 * slot)),
            pool::lease,
            listener)) {
      simulator.start();
      simulator.run(HORIZON, server::finished);
      return server.finished() ? BadWorkerCase.loss(server.parameters()) : Double.NaN;
    }
  }
}
