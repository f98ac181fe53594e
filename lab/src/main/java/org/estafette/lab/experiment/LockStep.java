package org.estafette.lab.experiment;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.Consensus;
import org.estafette.simulation.MessageLoss;

/**
 * Runs the workers of a decentralised method in lock step, without clock, participants or
 * mailboxes: in each round all train, send, receive and average. This matches the papers'
 * simulations and allows thousands of short runs per second.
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

  private final List<PeerMethod> methods;
  private final GraphView graph;
  private final SortedSet<PeerId> workers;
  private final Neighbourhood[] neighbourhoods;
  private final PeerPlan.Pace pace;
  private final Work work;
  private final MessageLoss losses;
  private final VectorPool pool;
  private final FlatVector[] x;
  private final FlatVector[] delta;
  private final Consensus consensus;
  private final List<Sent> sent = new ArrayList<>();
  private long rounds;
  private long averagings;
  private int inFlight;

  /** A message between composition and delivery; instances are reused. */
  private static final class Sent {
    int from;
    int to;
    int part;
    double mass;
    Lease values = Lease.unpooled(Float64Vector.zeros(0));
  }

  /**
   * Workers that all start from the same point.
   *
   * @param methods one per worker; closed by {@link #close}
   * @param pace synchronous, or overlapped: what is sent in a round is used in the next one
   * @param start x⁰, copied
   */
  public LockStep(
      List<? extends PeerMethod> methods,
      GraphView graph,
      PeerPlan.Pace pace,
      Work work,
      MessageLoss losses,
      FlatVector start) {
    if (pace == PeerPlan.Pace.ASYNCHRONOUS) {
      throw new IllegalArgumentException(
          "pace=" + pace + " (expected rounds; asynchronous workers need a PeerSimulator)");
    }
    this.methods = List.copyOf(methods);
    SortedSet<PeerId> all = new TreeSet<>();
    for (int i = 0; i < methods.size(); i++) {
      all.add(PeerId.worker(i));
    }
    this.graph = graph;
    this.workers = graph.shared(all);
    this.neighbourhoods = new Neighbourhood[methods.size()];
    this.pace = pace;
    this.work = work;
    this.losses = losses;
    this.pool = VectorPool.unbounded("lock step", start.precision(), start.length());
    this.x = new FlatVector[methods.size()];
    this.delta = new FlatVector[methods.size()];
    this.consensus = new Consensus(start);
    for (int i = 0; i < x.length; i++) {
      x[i] = start.precision().zeros(start.length());
      x[i].copyFrom(start);
      delta[i] = start.precision().zeros(start.length());
    }
    rewire();
    begin();
  }

  private void begin() {
    for (int i = 0; i < x.length; i++) {
      methods.get(i).begin(x[i]);
    }
    if (pace == PeerPlan.Pace.OVERLAPPED && methods.getFirst().greets()) {
      composeAll();
    }
  }

  /** One round of all workers. */
  public void round() {
    for (int i = 0; i < x.length; i++) {
      PeerMethod method = methods.get(i);
      double rate = work.take(i, rounds, method.trainingPoint(x[i]), delta[i]);
      method.trained(x[i], delta[i], rate);
    }
    boolean again;
    do {
      rewire();
      if (pace == PeerPlan.Pace.SYNCHRONOUS) {
        composeAll();
      }
      deliver();
      again = false;
      for (int i = 0; i < x.length; i++) {
        again |= methods.get(i).average(x[i]);
      }
      averagings++;
      if (pace == PeerPlan.Pace.OVERLAPPED) {
        rewire();
        composeAll();
      }
    } while (again);
    rounds++;
  }

  private void rewire() {
    if (averagings == 0 || graph.varying()) {
      for (int i = 0; i < x.length; i++) {
        neighbourhoods[i] = graph.around(PeerId.worker(i), workers, averagings + 1, 0);
        methods.get(i).rewire(neighbourhoods[i], 1);
      }
    }
  }

  private void composeAll() {
    for (int i = 0; i < x.length; i++) {
      compose(i);
    }
  }

  private void compose(int i) {
    PeerMethod method = methods.get(i);
    Neighbourhood around = neighbourhoods[i];
    List<PeerId> to = around.to();
    for (int part = 0; part < method.parts(); part++) {
      Lease shared = null;
      double mass = 0;
      for (int k = 0; k < to.size(); k++) {
        PeerId receiver = to.get(k);
        if (!around.carries(receiver, part) || !method.exchangesWith(receiver)) {
          continue;
        }
        Lease lease;
        if (shared == null || !method.alike()) {
          lease = pool.lease();
          mass = method.compose(receiver, part, lease.vector());
          shared = lease;
        } else {
          lease = shared.retain();
        }
        add(i, receiver.slot(), part, mass, lease);
      }
    }
  }

  private void add(int from, int to, int part, double mass, Lease values) {
    if (inFlight == sent.size()) {
      sent.add(new Sent());
    }
    Sent s = sent.get(inFlight++);
    s.from = from;
    s.to = to;
    s.part = part;
    s.mass = mass;
    s.values = values;
  }

  private void deliver() {
    for (int m = 0; m < inFlight; m++) {
      Sent s = sent.get(m);
      // The parts of an exchange form one message, so they are lost together.
      if (losses.loses(s.from, s.to, averagings)) {
        s.values.close();
      } else {
        methods.get(s.to).receive(PeerId.worker(s.from), s.part, s.mass, s.values);
      }
    }
    inFlight = 0;
  }

  /** The number of workers, n. */
  public int workers() {
    return x.length;
  }

  /** A worker's parameters; live. */
  public FlatVector parameters(int worker) {
    return x[worker];
  }

  /** x̄, the mean of the workers' parameters; valid until the next call. */
  public FlatVector mean() {
    return consensus.mean(Arrays.asList(x));
  }

  /** Ξ² = (1/n)·Σ_i ‖x̄ − x_i‖². */
  public double consensusDistance2() {
    return consensus.distance2(Arrays.asList(x));
  }

  /** Releases the methods' leases. */
  @Override
  public void close() {
    for (int m = 0; m < inFlight; m++) {
      sent.get(m).values.close();
    }
    inFlight = 0;
    methods.forEach(PeerMethod::close);
  }
}
