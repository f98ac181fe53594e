package org.estafette.actor.server;

import java.util.Collection;
import java.util.HashSet;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.algorithm.PeerId;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.NumberFormats;

/** Says once what the run gains by a node that has joined, and which workers add nothing. */
final class WorkerGains {
  /** Times that are closer are no more than the noise of their measurement. */
  private static final double NOTICEABLE = 0.95;

  private final RunMonitor monitor;
  private final Set<RegisteredWorker> unused = new HashSet<>();
  private final Set<RegisteredWorker> announced = new HashSet<>();

  WorkerGains(RunMonitor monitor) {
    this.monitor = monitor;
  }

  /**
   * Notes what is new about the present workers.
   *
   * @param whyUnused empty for a worker that is of use
   */
  void update(double at, Collection<RegisteredWorker> workers, Function<PeerId, String> whyUnused) {
    Set<RegisteredWorker> present = new HashSet<>(workers);
    unused.retainAll(present);
    announced.retainAll(present);
    for (RegisteredWorker worker : workers) {
      String why = whyUnused.apply(worker.id());
      if (!why.isEmpty()) {
        if (unused.add(worker)) {
          monitor.note(at, worker.id(), "the run goes on without this worker, because " + why);
        }
      } else if (unused.remove(worker)) {
        monitor.note(at, worker.id(), "the run uses this worker again");
      } else if (!announced.contains(worker) && !monitor.isLocal(worker.id())) {
        announce(at, worker);
      }
    }
    monitor.reviewMachines(at, whyUnused);
  }

  private void announce(double at, RegisteredWorker worker) {
    OptionalDouble with = monitor.secondsLeft();
    OptionalDouble without = monitor.secondsLeftWithout(worker.id());
    if (with.isEmpty() || without.isEmpty()) {
      return;
    }
    announced.add(worker);
    String sooner = NumberFormats.roughDuration(with.getAsDouble());
    String later = NumberFormats.roughDuration(without.getAsDouble());
    double ratio = with.getAsDouble() / without.getAsDouble();
    String gain =
        ratio > NOTICEABLE
            ? ", hardly sooner than without it"
            : sooner.equals(later)
                ? ", " + Math.round(100 * (1 - ratio)) + " % sooner than without it"
                : " instead of " + later;
    monitor.note(at, worker.id(), "with this worker the run should end in about " + sooner + gain);
  }
}
