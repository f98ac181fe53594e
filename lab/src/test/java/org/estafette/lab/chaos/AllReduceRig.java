package org.estafette.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.mailbox.Delivery;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.peer.RoundPace;
import org.estafette.algorithm.peer.allreduce.AllReduceProvider;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.fault.FaultEvent;
import org.estafette.history.HistoryListener;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation;
import org.estafette.lab.history.peer.Invariant;
import org.estafette.lab.history.peer.PeerChecker;
import org.estafette.lab.history.peer.PeerHistory;
import org.estafette.lab.history.peer.WorkerIncarnation;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.SimulationPlan;
import org.estafette.simulation.StepTime;

/**
 * Workers of an all-reduce, each with the loss ½‖x − tᵢ‖² for a random target of its own. A step
 * takes a second, and the best model is the mean of the targets.
 */
final class AllReduceRig {
  /** 16 times a prime, so that the slices differ in length. */
  static final int LENGTH = 16 * 1031;

  double rate = 0.2;

  int rounds = 40;
  double bits = 2;
  boolean overlaps;
  double timeout = 3;
  int length = LENGTH;
  int padding;

  /** The seconds of the last worker's step. */
  double lastStep = 1;

  /** The parameters of the workers that are live at the end, and what the run has taken. */
  final List<Float32Vector> models = new ArrayList<>();

  final List<Decision> decisions = new ArrayList<>();
  final Map<Integer, Long> sentBytes = new HashMap<>();
  double seconds;
  long mostLeased;

  private final Map<WorkerIncarnation, Integer> held = new HashMap<>();

  static double target(int slot, long element) {
    return 2 * CounterRandom.uniform(CounterRandom.key(7, slot), element) - 1;
  }

  /** Runs to the end, and counts the bytes. */
  AllReduceRig run(SimulationPlan network) {
    run(
        network,
        new HistoryListener() {
          @Override
          public void sent(double at, PeerId to, Update message) {
            long bytes = message instanceof NeighbourShare s ? PrefixLease.bytes(s.values()) : 0;
            sentBytes.merge(message.header().sender().slot(), bytes, Long::sum);
          }
        });
    return this;
  }

  /** Runs to the end, and checks the history. */
  List<Violation> check(SimulationPlan network) {
    PeerHistory history = new PeerHistory();
    run(network, history);
    return PeerChecker.check(
            history.events(), new PeerChecker.Run(new Invariant.CommonModel(), null, held, 0))
        .violations();
  }

  private void run(SimulationPlan network, HistoryListener history) {
    VectorPool pool = VectorPool.unbounded("all-reduce", Precision.FLOAT32, length);
    try (PeerSimulator simulator =
        new PeerSimulator(
            network,
            (slot, incarnation) -> worker(network, slot, incarnation),
            () -> {
              mostLeased = Math.max(mostLeased, pool.outstanding() + 1);
              return pool.lease();
            },
            (_, _, decision) -> decisions.add(decision),
            history,
            FaultEvent.Listener.NONE)) {
      simulator.start();
      simulator.run(20_000, simulator::finished);
      assertThat(simulator.finished()).as("the run has ended").isTrue();
      seconds = simulator.now();
      simulator.run(seconds + 200, () -> false);
      for (int slot = 0; slot < network.workers(); slot++) {
        if (simulator.live(slot)) {
          models.add((Float32Vector) simulator.peer(slot).parameters());
          held.put(
              new WorkerIncarnation(PeerId.worker(slot), simulator.incarnation(slot)),
              simulator.held(slot));
        }
      }
    }
    assertThat(pool.outstanding()).as("vectors that were not released").isZero();
  }

  private SimulatedWorkerParts<Peer> worker(SimulationPlan network, int slot, int incarnation) {
    boolean joins = incarnation > 1 || network.joins().stream().anyMatch(j -> j.slot() == slot);
    Float32Vector x = Float32Vector.allocate(length);
    x.fill(joins ? 1000 : 0); // Whatever a newcomer begins with must not reach the others.
    PeerPlan plan = PeerPlan.of(1, 1, rounds).withTimeout(timeout);
    Peer peer =
        new AllReduceProvider()
            .create(
                new PeerProvider.Request(plan, 0, 0.9, 0.999, 0, OptionValues.none()),
                GraphView.exponential(1),
                Layout.of("x", length - padding),
                x,
                joins);
    peer.pace(new RoundPace(1, 1, 1, 1, bits, overlaps), 0);
    Float32Vector targets = Float32Vector.allocate(length);
    for (int j = 0; j < length; j++) {
      targets.set(j, target(slot, j));
    }
    ReferenceTrainer trainer =
        new ReferenceTrainer(
            length,
            (_, _, at, gradient) -> {
              gradient.copyFrom(targets);
              gradient.difference(at, gradient);
              return gradient.squaredNorm() / 2;
            },
            _ -> rate);
    return new SimulatedWorkerParts<>(
        peer,
        Delivery.EACH.newMailbox(64),
        new RoundedTrainer(trainer),
        StepTime.constant(slot == network.workers() - 1 ? lastStep : 1));
  }

  /** The distance of the first model from the mean of the first so many targets, where 0 has 1. */
  double error(int workers) {
    double squares = 0;
    double ofZero = 0;
    for (int j = 0; j < length; j++) {
      double mean = 0;
      for (int slot = 0; slot < workers; slot++) {
        mean += target(slot, j) / workers;
      }
      squares += Math.pow(models.getFirst().get(j) - mean, 2);
      ofZero += mean * mean;
    }
    return Math.sqrt(squares / ofZero);
  }

  /** The number of different models. */
  long distinctModels() {
    return models.stream().mapToLong(VectorDigest::of).distinct().count();
  }

  /** The rounds that a worker has reported. */
  long roundsOf(int slot) {
    return decisions.stream()
        .filter(d -> d instanceof Decision.Mixed m && m.worker().slot() == slot)
        .count();
  }
}
