package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.Doubts;
import org.estafette.training.record.Metric;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.WorkerDoubt;

/** The workers that a run doubts, with their machines. Thread-safe. */
public final class WorkerDoubts {
  private final Doubts doubts = new Doubts();
  private final WorkerMachines machines;

  /** Where a worker was when it was last found at fault; another machine may have its slot now. */
  private final Map<PeerId, String> hosts = new HashMap<>();

  WorkerDoubts(WorkerMachines machines) {
    this.machines = machines;
  }

  synchronized void decided(Decision decision) {
    doubts.decided(decision);
    switch (decision) {
      case Decision.Refused r when r.reason().badTraining() -> locate(r.header().sender());
      case Decision.Quarantined q -> locate(q.worker());
      case Decision.Outlier o when o.marked() -> locate(o.worker());
      default -> {}
    }
  }

  /** A subserver has applied a push, which may be in the version after this one. */
  synchronized void appliedBySubserver(PeerId worker, long version) {
    doubts.applied(worker, version + 1);
  }

  /** Takes note of what a subserver has found. */
  synchronized void noted(Metric.WorkerEvent event) {
    PeerId worker = PeerId.named(event.worker()).orElse(null);
    if (worker == null) {
      return;
    }
    switch (event.kind()) {
      case QUARANTINED -> doubts.quarantined(worker, event.reason());
      case OUTLIER -> doubts.outlier(worker, event.reason());
      case ORDINARY -> doubts.outlier(worker, null);
      default -> {}
    }
    locate(worker);
  }

  private void locate(PeerId worker) {
    WorkerMachine machine = machines.machine(worker);
    if (machine != null) {
      hosts.put(worker, machine.host());
    }
  }

  synchronized void forget(PeerId worker) {
    doubts.forget(worker);
  }

  synchronized void restore(List<WorkerDoubt> saved) {
    for (WorkerDoubt doubt : saved) {
      PeerId.named(doubt.worker())
          .ifPresent(worker -> {
            doubts.restore(new Doubts.Doubt(worker, doubt.reason(), doubt.goodVersion()));
            if (doubt.host() != null) {
              hosts.put(worker, doubt.host());
            }
          });
    }
  }

  /** The doubts at this moment, without checkpoints. */
  public synchronized List<WorkerDoubt> all() {
    return located(doubts.all());
  }

  /** Those that still hold after a resume. */
  synchronized List<WorkerDoubt> lasting() {
    return located(doubts.lasting());
  }

  private List<WorkerDoubt> located(List<Doubts.Doubt> some) {
    return some.stream()
        .map(d ->
            new WorkerDoubt(
                d.worker().toString(), hosts.get(d.worker()), d.reason(), d.goodVersion(), null))
        .toList();
  }

  /** The versions from which a checkpoint may be needed. */
  public List<Long> goodVersions() {
    return all().stream().map(WorkerDoubt::goodVersion).filter(Objects::nonNull).toList();
  }
}
