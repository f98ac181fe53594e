package org.estafette.lab.experiment;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.estafette.notice.Require;
import org.estafette.simulation.Consensus;
import org.estafette.simulation.MessageLoss;
import org.estafette.simulation.MessagesOnly;
import org.jspecify.annotations.Nullable;

/**
 * Runs the workers of a decentralised method in lock step, without a clock or a network: in each
 * round all train, send, receive and average, as in the papers' simulations.
 */
public final class LockStep implements AutoCloseable {
  /** A worker's local work of one round. */
  @FunctionalInterface
  public interface Work {
    /**
     * Writes Δ, the training point minus the parameters after the local steps.
     *
     * @param round from 0
     * @return the sum of the steps' learning rates
     */
    double take(int worker, long round, FlatVector at, FlatVector delta);
  }

  private record Sent(int from, int to, Update update) {}

  private final List<Worker> workers = new ArrayList<>();
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private final Work work;
  private final MessageLoss losses;
  private final VectorPool pool;
  private final Consensus consensus;
  private long rounds;

  /**
   * Workers that all start from the same point.
   *
   * @param methods one per worker; closed by {@link #close}
   * @param pace synchronous, or overlapped: what is sent in a round is used in the next one
   * @param start x⁰, copied
   */
  public LockStep(
      List<? extends PeerAlgorithm> methods,
      GraphView graph,
      PeerPlan.Pace pace,
      Work work,
      MessageLoss losses,
      FlatVector start) {
    Require.argument(
        pace != PeerPlan.Pace.ASYNCHRONOUS,
        "pace=%s (expected rounds; asynchronous workers need a PeerSimulator)",
        pace);
    SortedSet<PeerId> all = new TreeSet<>();
    for (int i = 0; i < methods.size(); i++) {
      all.add(PeerId.worker(i));
    }
    this.work = work;
    this.losses = losses;
    this.pool = VectorPool.unbounded("lock step", start.precision(), start.length());
    this.consensus = new Consensus(start);
    PeerPlan plan = PeerPlan.of(1, 1, Long.MAX_VALUE).withPace(pace).withTimeout(1);
    for (PeerId id : all) {
      FlatVector x = start.precision().zeros(start.length());
      x.copyFrom(start);
      Worker worker =
          new Worker(id, PeerWorker.starting(plan, graph, methods.get(id.slot()), x), x);
      workers.add(worker);
      worker.peer.on(new Event.Started(new View(id, 1, 1, all), 0), worker);
    }
    deliver();
  }

  public void round() {
    for (Worker worker : workers) {
      Lease delta = pool.lease();
      double rate = work.take(worker.id.slot(), rounds, worker.peer.parameters(), delta.vector());
      TrainedRound step = new TrainedRound(1, 1, 0, 0, rate);
      worker.peer.on(new Event.RoundTrained(rounds + 1, step, 1, delta, false, rounds), worker);
    }
    deliver();
    rounds++;
  }

  public void rounds(int count) {
    for (int t = 0; t < count; t++) {
      round();
    }
  }

  /** Delivers what is not lost, and lets those that still wait time out. */
  private void deliver() {
    do {
      for (Sent s = sent.poll(); s != null; s = sent.poll()) {
        // The parts of an exchange form one message, so they are lost together.
        if (losses.loses(s.from, s.to, rounds)) {
          s.update.discard();
        } else {
          Worker to = workers.get(s.to);
          to.peer.on(new Event.Received(s.update, rounds), to);
        }
      }
      workers.forEach(Worker::timeOut);
    } while (!sent.isEmpty() || workers.stream().anyMatch(worker -> worker.timer != null));
  }

  public int workers() {
    return workers.size();
  }

  /** A worker's parameters; live. */
  public FlatVector parameters(int worker) {
    return workers.get(worker).x;
  }

  /** x̄, the mean of the workers' parameters; valid until the next call. */
  public FlatVector mean() {
    return consensus.mean(models());
  }

  /** Ξ² = (1/n)·Σ_i ‖x̄ − x_i‖². */
  public double consensusDistance2() {
    return consensus.distance2(models());
  }

  private List<FlatVector> models() {
    return workers.stream().map(worker -> worker.x).toList();
  }

  @Override
  public void close() {
    workers.forEach(worker -> worker.peer.close());
  }

  /** The work reads the training point and the moments where they are, so nothing is loaded. */
  private final class Worker implements MessagesOnly {
    final PeerId id;
    final PeerWorker peer;
    final FlatVector x;
    @Nullable String timer;

    Worker(PeerId id, PeerWorker peer, FlatVector x) {
      this.id = id;
      this.peer = peer;
      this.x = x;
    }

    void timeOut() {
      String due = timer;
      timer = null;
      if (due != null) {
        peer.on(new Event.TimerFired(due, rounds), this);
      }
    }

    @Override
    public void send(PeerId to, Message message) {
      sent.add(new Sent(id.slot(), to.slot(), (Update) message));
    }

    @Override
    public Lease lease() {
      return pool.lease();
    }

    @Override
    public void setTimer(String name, double seconds) {
      timer = name;
    }

    @Override
    public void cancelTimer(String name) {
      timer = null;
    }
  }
}
