package org.estafette.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Supplier;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerObserver;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultPlan;
import org.estafette.history.PeerEvent;
import org.estafette.history.Violation;
import org.estafette.lab.history.peer.Invariant;
import org.estafette.lab.history.peer.PeerChecker;
import org.estafette.lab.history.peer.PeerHistory;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.Link;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.SimulationPlan;
import org.estafette.simulation.StepTime;

/**
 * The rig without a server: seven workers, worker i with the loss 1 + ½‖x − i‖², so that the
 * optimum of the survivors is the mean of their numbers.
 *
 * @param graph the communication graph
 * @param plan number of rounds and timeouts
 * @param method of each worker
 * @param invariant that the method keeps
 * @param rate learning rate
 * @param stableFrom time from which relayed sums must be complete
 */
record PeerRig(
    GraphView graph,
    PeerPlan plan,
    Supplier<PeerAlgorithm> method,
    Invariant invariant,
    DoubleUnaryOperator rate,
    double stableFrom) {
  static final int N = 7;
  static final int DIMENSION = 3;

  /** The outcome of a run. */
  record Outcome(
      boolean finished,
      List<double[]> parameters,
      List<Integer> live,
      List<Decision> decisions,
      List<PeerEvent> facts,
      List<Violation> violations) {
    Outcome good() {
      assertThat(violations).isEmpty();
      assertThat(finished).as("the run ended").isTrue();
      return this;
    }

    Map<Refusal, Integer> refused() {
      Map<Refusal, Integer> all = new EnumMap<>(Refusal.class);
      for (Decision d : decisions) {
        if (d instanceof Decision.Refused r) {
          all.merge(r.reason(), 1, Integer::sum);
        }
      }
      return all;
    }

    /** Number of events of that kind. */
    long count(Class<? extends PeerEvent> kind) {
      return facts.stream().filter(kind::isInstance).count();
    }

    /** Every live worker is no further than that from x in every coordinate. */
    void around(double x, double tolerance) {
      for (double[] p : parameters) {
        for (double c : p) {
          assertThat(Math.abs(c - x)).as("%s around %s", c, x).isLessThan(tolerance);
        }
      }
    }

    /** Mean over the live workers of the loss of all live workers. */
    double loss() {
      double loss = 1;
      for (double[] p : parameters) {
        for (int slot : live) {
          for (double c : p) {
            loss += 0.5 * (c - slot) * (c - slot) / live.size() / live.size();
          }
        }
      }
      return loss;
    }
  }

  Outcome run(SimulationPlan network) {
    VectorPool pool = VectorPool.unbounded("peer-rig", Precision.FLOAT64, DIMENSION);
    PeerHistory history = new PeerHistory();
    List<Decision> decisions = new ArrayList<>();
    ReferenceTrainer trainer =
        new ReferenceTrainer(
            DIMENSION,
            (shard, step, x, g) -> {
              double loss = 1;
              for (int j = 0; j < DIMENSION; j++) {
                double d = x.get(j) - shard;
                g.set(j, d);
                loss += 0.5 * d * d;
              }
              return loss;
            },
            rate);
    List<double[]> parameters = new ArrayList<>();
    List<Integer> live = new ArrayList<>();

    boolean finished;
    try (PeerSimulator simulator =
        new PeerSimulator(
            network,
            (slot, incarnation) -> {
              PeerObserver recording = history.recording(PeerId.worker(slot), incarnation);
              return new SimulatedWorkerParts<>(
                  worker(incarnation).observedBy(recording),
                  new FifoQueue(QueueOptions.of(64, 1)),
                  trainer,
                  StepTime.constant(0.2 + 0.02 * slot));
            },
            pool::lease,
            (at, who, d) -> decisions.add(d),
            history,
            FaultEvent.Listener.NONE)) {
      simulator.start();
      simulator.run(20_000, simulator::finished);
      simulator.run(simulator.now() + 200, () -> false);
      finished = simulator.finished();
      for (int slot = 0; slot < network.workers(); slot++) {
        if (simulator.live(slot)) {
          live.add(slot);
          parameters.add(((Float64Vector) simulator.peer(slot).parameters()).toArray());
        }
      }
    }
    assertThat(pool.outstanding()).as("vectors that were not released").isZero();
    PeerChecker.Result result =
        PeerChecker.check(
            history, new PeerChecker.Run(invariant, who -> worker(who.incarnation()), stableFrom));
    return new Outcome(
        finished, parameters, live, decisions, history.usualEvents(), result.violations());
  }

  private PeerWorker worker(int incarnation) {
    Float64Vector x = Float64Vector.zeros(DIMENSION);
    return incarnation > 1
        ? PeerWorker.joining(plan, graph, method.get(), x)
        : PeerWorker.starting(plan, graph, method.get(), x);
  }

  static SimulationPlan network(FaultPlan faults) {
    return SimulationPlan.of(N, new Link(0.05, 0.001)).faulty(faults);
  }
}
