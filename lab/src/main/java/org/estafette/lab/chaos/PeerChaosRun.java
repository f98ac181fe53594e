package org.estafette.lab.chaos;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerAlgorithmProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.fault.FaultEvent;
import org.estafette.lab.history.peer.PeerChecker;
import org.estafette.lab.history.peer.PeerHistory;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.StepTime;

/**
 * Runs a case without a server and checks its history. The same seed gives the same verdict, bit
 * for bit.
 */
public final class PeerChaosRun {
  private static final double HORIZON = 20_000;

  /** Seconds after the end of a run by which no message is in flight any more. */
  private static final double DRAIN_SECONDS = 200;

  private final PeerChaosCase run;
  private final Mutation mutation;
  private final VectorPool pool =
      VectorPool.unbounded("peer-chaos", Precision.FLOAT64, PeerChaosCase.LAYOUT.length());
  private final PeerHistory history = new PeerHistory();
  private final Map<Integer, LocalTrainer> trainers = new HashMap<>();
  private final Map<Refusal, Integer> refused = new EnumMap<>(Refusal.class);
  private int incarnations;
  private int averages;

  /**
   * Puts a deliberate bug into workers or their parts, to test the checker.
   *
   * @param replayed whether the replay's method has the same bug
   */
  record Mutation(
      UnaryOperator<PeerAlgorithm> method,
      UnaryOperator<UpdateQueue> mailbox,
      UnaryOperator<Peer> peer,
      boolean replayed) {
    static final Mutation NOTHING = new Mutation(m -> m, q -> q, p -> p, true);
  }

  private PeerChaosRun(PeerChaosCase run, Mutation mutation) {
    this.run = run;
    this.mutation = mutation;
  }

  public static Verdict of(long seed) {
    return of(PeerChaosCase.of(seed), Mutation.NOTHING);
  }

  static Verdict of(PeerChaosCase run, Mutation mutation) {
    return new PeerChaosRun(run, mutation).verdict();
  }

  private Verdict verdict() {

    boolean finished;
    double loss;
    PeerSimulator simulator =
        new PeerSimulator(
            run.network(),
            this::worker,
            pool::lease,
            this::decided,
            history,
            FaultEvent.Listener.NONE);
    try (simulator) {
      simulator.start();
      simulator.run(HORIZON, simulator::finished);
      simulator.run(
          Math.max(simulator.now(), PeerChaosCase.FAULTY_SECONDS) + DRAIN_SECONDS, () -> false);
      simulator.run(HORIZON, simulator::finished); // Late joiners have rounds left.
      simulator.run(simulator.now() + DRAIN_SECONDS, () -> false);
      finished = simulator.finished();
      loss = loss(simulator.mean());

    } finally {
      trainers.values().forEach(LocalTrainer::close);
    }
    PeerChecker.Result result =
        PeerChecker.check(
            history,
            new PeerChecker.Run(
                run.kind().invariant(),
                who -> replica(who.id().slot(), who.incarnation()),
                run.stableFrom()));
    return new Verdict(
        run.seed(),
        run.kind().name(),
        finished,
        run.network().faults().faults().size(),
        incarnations - run.network().workers() + run.network().joins().size(),
        averages,
        refused,
        0,
        loss,
        result.checks(),
        Verdict.withLeaks(result.violations(), pool));
  }

  private SimulatedWorkerParts<Peer> worker(int slot, int incarnation) {
    incarnations++;
    LocalTrainer trainer = run.trainer();
    trainers.put(slot, trainer);
    Peer peer = peer(slot, incarnation, mutation.method());
    if (peer instanceof PeerWorker worker) {
      worker.observedBy(history.recording(PeerId.worker(slot), incarnation));
    }
    return new SimulatedWorkerParts<>(
        mutation.peer().apply(peer),
        mutation.mailbox().apply(new FifoQueue(QueueOptions.of(64, 1))),
        trainer,
        StepTime.constant(0.1 + 0.05 * slot));
  }

  private Peer replica(int slot, int incarnation) {
    return mutation
        .peer()
        .apply(peer(slot, incarnation, mutation.replayed() ? mutation.method() : m -> m));
  }

  private Peer peer(int slot, int incarnation, UnaryOperator<PeerAlgorithm> bug) {
    boolean late =
        incarnation > 1 || run.network().joins().stream().anyMatch(j -> j.slot() == slot);
    Float64Vector x = Float64Vector.zeros(PeerChaosCase.LAYOUT.length());
    x.fill(5);
    PeerProvider provider = run.kind().provider();
    if (provider instanceof PeerAlgorithmProvider good) {
      provider =
          (PeerAlgorithmProvider)
              (request, layout, p) -> bug.apply(good.method(request, layout, p));
    }
    return provider.create(run.request(), run.graph(), PeerChaosCase.LAYOUT, x, late);
  }

  private void decided(double at, PeerId who, Decision decision) {
    if (decision instanceof Decision.Refused r) {
      refused.merge(r.reason(), 1, Integer::sum);
    } else if (decision instanceof Decision.Mixed) {
      averages++;
    }
  }

  private double loss(FlatVector x) {
    double loss = 0;
    int n = run.network().workers();
    for (int slot = 0; slot < n; slot++) {
      for (int j = 0; j < x.length(); j++) {
        double d = x.get(j) - slot % 2;
        loss += (j + 1) * d * d / 4 / n;
      }
    }
    return loss;
  }
}
