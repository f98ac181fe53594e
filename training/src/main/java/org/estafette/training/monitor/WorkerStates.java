package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.training.record.Metric;

/**
 * Tracks which workers take part, and writes an event whenever the state of one changes: when it
 * joins or leaves, is quarantined or released, or opposes the others. Used by the thread that feeds
 * the monitor.
 */
public final class WorkerStates {
  private final TreeSet<PeerId> live = new TreeSet<>();
  private final Set<PeerId> seen = new HashSet<>();
  private final Map<PeerId, Departure> departures = new HashMap<>();
  private final Set<PeerId> excused = new HashSet<>();

  /** The number of the injected fault that has killed each worker. */
  private final Map<PeerId, Long> kills = new HashMap<>();

  private final WorkerMachines machines;
  private final WorkerDoubts doubts;
  private final MetricWriter metrics;
  private final Newest<PeerId> departed;
  private int restarts;

  private record Departure(String cause, boolean orderly) {}

  /** {@code forget} is told of a worker that left so long ago that nothing is kept about it. */
  WorkerStates(
      WorkerMachines machines, WorkerDoubts doubts, MetricWriter metrics, Consumer<PeerId> forget) {
    this.machines = machines;
    this.doubts = doubts;
    this.metrics = metrics;
    this.departed = new Newest<>(Newest.DEPARTED, forget);
  }

  /** Continues the count of a resumed run. */
  void resume(int restartsBefore) {
    restarts = restartsBefore;
  }

  /** Marks a worker from before the resume as still live. */
  void present(PeerId worker) {
    seen.add(worker);
    live.add(worker);
  }

  /** An injected fault with that number kills the worker. */
  void killed(PeerId worker, long fault) {
    kills.put(worker, fault);
  }

  /** Sets the cause of a departure that is about to be reported, and whether it was on purpose. */
  public void departs(PeerId worker, String cause, boolean orderly) {
    departures.put(worker, new Departure(cause, orderly));
    // No decision follows for a worker that never asked for a round, yet it must be forgotten too.
    departed.add(worker);
  }

  /** A worker that is about to leave loses no steps by it, and its return is no restart. */
  public void expectBack(PeerId worker) {
    excused.add(worker);
  }

  void joined(double at, Decision.Joined j) {
    PeerId worker = j.worker();
    // A worker's first incarnation in this part of the run is not a restart, whatever its number.
    boolean again = seen.contains(worker);
    restarts += again ? 1 : 0;
    departed.remove(worker);
    forget(worker);
    present(worker);
    Metric.Kind kind = again ? Metric.Kind.RESTARTED : Metric.Kind.JOINED;
    String text = "incarnation " + j.incarnation();
    write(worker, new Metric.WorkerEvent(at, worker.toString(), kind, text, j.incarnation(), null));
  }

  void left(double at, Decision.Left l) {
    // The departure of a worker that is known only from before the resume is already recorded.
    if (live.remove(l.worker()) || seen.contains(l.worker())) {
      write(l.worker(), departure(at, l));
    }
    departed.add(l.worker());
  }

  private Metric.WorkerEvent departure(double at, Decision.Left l) {
    String name = l.worker().toString();
    Departure why = departures.remove(l.worker());
    if (excused.remove(l.worker()) && why != null) {
      seen.remove(l.worker());
      return new Metric.WorkerEvent(at, name, Metric.Kind.LEFT, why.cause(), l.incarnation(), 0);
    }
    String cause = why == null ? null : why.cause();
    Long fault = kills.remove(l.worker());
    if (fault != null) {
      cause = "killed by injected fault " + fault + (cause == null ? "" : ": " + cause);
    }
    Metric.Kind kind = why != null && why.orderly() ? Metric.Kind.LEFT : Metric.Kind.LOST;
    String reason = DepartureReason.of(cause, l.stepsLost());
    return new Metric.WorkerEvent(at, name, kind, reason, l.incarnation(), l.stepsLost());
  }

  /** Should this worker ever return, it counts as new. */
  void forget(PeerId worker) {
    seen.remove(worker);
    departures.remove(worker);
    kills.remove(worker);
    excused.remove(worker);
  }

  /** The live workers, without the subservers. */
  Set<PeerId> live() {
    return live.headSet(PeerId.subserver(0));
  }

  /** Number of workers that have returned after a loss. */
  int restarts() {
    return restarts;
  }

  /** Records a remark on a worker. */
  public void note(double at, PeerId worker, String text) {
    write(worker, new Metric.WorkerEvent(at, worker.toString(), Metric.Kind.NOTE, text));
  }

  /** Records what a subserver has found about one of its workers. */
  public void noted(Metric.WorkerEvent event) {
    doubts.noted(event);
    metrics.write(event);
  }

  /** Writes an event together with the worker's machine. */
  void write(PeerId worker, Metric.WorkerEvent event) {
    metrics.write(event.on(machines.machine(worker)));
  }
}
