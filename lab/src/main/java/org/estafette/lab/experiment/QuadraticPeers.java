package org.estafette.lab.experiment;

import java.util.List;
import java.util.function.BiFunction;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.fault.FaultEvent;
import org.estafette.history.HistoryListener;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.methods.peer.gossip.PairwiseWorker;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.SimulationPlan;
import org.estafette.simulation.StepTime;

/**
 * Workers without a server on the random quadratics, in virtual time: one local step per round at a
 * constant rate, from x = 0.
 *
 * @param task provides one function per slot
 * @param plan number of rounds and timeouts
 * @param secondsPerStep of each slot
 */
record QuadraticPeers(
    RandomQuadratics task,
    GraphView graph,
    PeerPlan plan,
    double rate,
    List<Double> secondsPerStep) {

  @FunctionalInterface
  interface Method {
    PeerAlgorithm make(long length, Precision precision);
  }

  /** Workers of a round-based method; replacements fetch their parameters from a neighbour. */
  PeerSimulator of(Method method, SimulationPlan simulation) {
    return simulator(
        simulation,
        (incarnation, x) -> {
          PeerAlgorithm instance = method.make(x.length(), Precision.FLOAT64);
          return incarnation == 1
              ? PeerWorker.starting(plan, graph, instance, x)
              : PeerWorker.joining(plan, graph, instance, x);
        });
  }

  PeerSimulator pairwise(SimulationPlan simulation, long seed) {
    return simulator(simulation, (incarnation, x) -> PairwiseWorker.starting(plan, graph, x, seed));
  }

  private PeerSimulator simulator(
      SimulationPlan simulation, BiFunction<Integer, FlatVector, Peer> factory) {
    int length = Math.toIntExact(MethodVariant.LENGTH);
    VectorPool pool = VectorPool.unbounded("simulated", Precision.FLOAT64, length);
    ReferenceTrainer trainer = new ReferenceTrainer(length, task.gradients(0, 0), t -> rate);
    return new PeerSimulator(
        simulation,
        (slot, incarnation) -> {
          Peer peer = factory.apply(incarnation, Float64Vector.zeros(length));
          return new SimulatedWorkerParts<>(
              peer,
              new FifoQueue(QueueOptions.of(256, 1)),
              trainer,
              StepTime.constant(secondsPerStep.get(slot)));
        },
        pool::lease,
        (at, who, decision) -> {},
        HistoryListener.NONE,
        FaultEvent.Listener.NONE);
  }
}
