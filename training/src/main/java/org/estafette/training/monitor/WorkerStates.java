package org.estafette.training.monitor;

import java.util.function.Consumer;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.training.record.Metric;

/**
 * Writes an event whenever a worker's state changes: when it joins or leaves, is quarantined or
 * released, or opposes the others. Used by the thread that feeds the monitor.
 */
public final class WorkerStates {
  private final ParticipantTracker participants;
  private final WorkerMachines machines;
  private final WorkerDoubts doubts;
  private final MetricWriter metrics;
  private final Newest<PeerId> departed;

  /** {@code forget} is told of a worker that left so long ago that nothing is kept about it. */
  WorkerStates(
      ParticipantTracker participants,
      WorkerMachines machines,
      WorkerDoubts doubts,
      MetricWriter metrics,
      Consumer<PeerId> forget) {
    this.participants = participants;
    this.machines = machines;
    this.doubts = doubts;
    this.metrics = metrics;
    this.departed = new Newest<>(Newest.DEPARTED, forget);
  }

  /** Sets the cause of a departure that is about to be reported, and whether it was on purpose. */
  public void departs(PeerId worker, String cause, boolean orderly) {
    participants.departs(worker, cause, orderly);
    // No decision follows for a worker that never asked for a round, yet it must be forgotten too.
    departed.add(worker);
  }

  /** A worker that is about to leave may join again without that counting as a restart. */
  public void expectBack(PeerId worker) {
    participants.expectBack(worker);
  }

  void joined(double at, Decision.Joined j) {
    departed.remove(j.worker());
    write(j.worker(), participants.joined(at, j));
  }

  void left(double at, Decision.Left l) {
    Metric.WorkerEvent left = participants.left(at, l);
    if (left != null) {
      write(l.worker(), left);
    }
    departed.add(l.worker());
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
