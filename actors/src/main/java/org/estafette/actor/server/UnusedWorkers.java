package org.estafette.actor.server;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.algorithm.PeerId;
import org.estafette.training.monitor.RunMonitor;

/** Says once that the run goes on without a worker, and once that it uses it again. */
final class UnusedWorkers {

  private final RunMonitor monitor;
  private final Set<RegisteredWorker> unused = new HashSet<>();

  UnusedWorkers(RunMonitor monitor) {
    this.monitor = monitor;
  }

  /**
   * Notes what is new about the present workers.
   *
   * @param whyUnused empty for a worker that is of use
   */
  void update(double at, Collection<RegisteredWorker> workers, Function<PeerId, String> whyUnused) {
    unused.retainAll(new HashSet<>(workers));
    for (RegisteredWorker worker : workers) {
      String why = whyUnused.apply(worker.id());
      if (!why.isEmpty()) {
        if (unused.add(worker)) {
          monitor
              .workers()
              .note(at, worker.id(), "the run goes on without this worker, because " + why);
        }
      } else if (unused.remove(worker)) {
        monitor.workers().note(at, worker.id(), "the run uses this worker again");
      }
    }
    monitor.reviewMachines(at, whyUnused);
  }
}
