package org.estafette.training.fault;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.fault.ActiveFaults;
import org.estafette.fault.Fault;
import org.jspecify.annotations.Nullable;

/**
 * The run's active faults that concern one node: {@link ActiveFaults} for the messages that it
 * sends, timed by its own clock, and its frozen participants. Thread-safe.
 */
public final class NodeFaults {
  private final long node;
  private final Set<Long> known = new HashSet<>();
  private final Map<Long, Long> expiredCounts = new HashMap<>();
  private final Map<PeerId, Double> frozen = new HashMap<>();
  private @Nullable ActiveFaults activeFaults;
  private volatile double isolatedUntil = Double.NEGATIVE_INFINITY;
  private volatile Runnable onIsolation = () -> {};

  /** The node's name seeds its random choices, so that they differ from those of other nodes. */
  public NodeFaults(String node) {
    this.node = node.hashCode();
  }

  private static double now() {
    return System.nanoTime() / 1e9;
  }

  /**
   * Starts a fault, possibly one that began earlier elsewhere.
   *
   * @param id its number in the run; a known one is ignored
   * @param left remaining seconds
   * @param seed of its plan; only that of the first fault is used
   * @return whether the fault was new
   */
  public synchronized boolean begin(long id, Fault fault, double left, long seed) {
    if (!known.add(id)) {
      return false;
    }
    double now = now();
    if (fault instanceof Fault.Freeze f) {
      frozen.merge(f.who(), now + left, Math::max);
      return true;
    }
    if (fault instanceof Fault.Isolate) {
      // Unlike the time that is left, the fault's duration has been checked against its limit.
      isolatedUntil = now + Math.min(left, fault.seconds());
      onIsolation.run();
      return true;
    }
    if (activeFaults == null) {
      activeFaults = new ActiveFaults(CounterRandom.key(seed, node));
    }
    activeFaults.begin(now - (fault.seconds() - left), id, fault);
    return true;
  }

  /** Sets what cuts the node's other connections when an isolation begins; it must not block. */
  public void onIsolation(Runnable cut) {
    onIsolation = cut;
  }

  /** Whether this node is cut off from all others. */
  public boolean isolated() {
    return now() < isolatedUntil;
  }

  /** Decides what happens to the next message between these participants. */
  synchronized ActiveFaults.Impairment impairment(PeerId from, PeerId to) {
    return activeFaults == null ? ActiveFaults.CLEAR : activeFaults.impairment(now(), from, to);
  }

  /** Whether messages in this direction are cut off. */
  public synchronized boolean cut(PeerId from, PeerId to) {
    return activeFaults != null && activeFaults.cut(now(), from, to);
  }

  /** Factor by which a worker's steps are slowed down. */
  public synchronized double slowness(PeerId who) {
    return activeFaults == null ? 1 : activeFaults.slowness(now(), who);
  }

  /** The faults that poison a worker's pseudo-gradients now. */
  public synchronized List<Fault.Corruption> corruptions(PeerId who) {
    return activeFaults == null ? List.of() : activeFaults.corruptions(now(), who);
  }

  /** Whether writes to this node's disk fail. */
  public synchronized boolean diskFull() {
    return activeFaults != null && activeFaults.diskFull(now());
  }

  /** Whether a new stream at this node finds no space in shared memory. */
  public synchronized boolean sharedMemoryFull() {
    return activeFaults != null && activeFaults.sharedMemoryFull(now());
  }

  /** Remaining seconds for which a participant is frozen; 0 if it is not. */
  public synchronized double frozenFor(PeerId who) {
    Double until = frozen.get(who);
    return until == null ? 0 : Math.max(0, until - now());
  }

  /** How many times a fault has taken effect here since the last call. */
  public synchronized long met(long id) {
    ActiveFaults w = activeFaults;
    if (w == null) {
      return 0;
    }
    w.takeExpired(now()).forEach(o -> expiredCounts.merge(o.id(), o.effectCount(), Long::sum));
    Long past = expiredCounts.remove(id);
    return w.takeEffectCount(id) + (past == null ? 0 : past);
  }
}
