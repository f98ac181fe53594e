package org.estafette.training.monitor;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.estafette.algorithm.PeerId;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.WorkerLink;
import org.jspecify.annotations.Nullable;

/** The machine and the link of each worker. Thread-safe. */
public final class WorkerMachines {
  private static final int NAMED = 4;

  private final Map<PeerId, WorkerMachine> machines = new HashMap<>();
  private final Map<PeerId, WorkerLink> links = new HashMap<>();

  WorkerMachines() {}

  public synchronized void registered(PeerId worker, WorkerMachine machine) {
    machines.put(worker, machine);
  }

  /** Replaces what is known of a worker's link. */
  public synchronized void measured(PeerId worker, WorkerLink link) {
    links.put(worker, link);
  }

  /** Null before the worker's first report. */
  public synchronized @Nullable WorkerLink link(PeerId worker) {
    return links.get(worker);
  }

  /** By the workers' names; null if none has reported. */
  public synchronized @Nullable SortedMap<String, WorkerLink> links() {
    SortedMap<String, WorkerLink> named = new TreeMap<>(LiveRun.BY_SLOT);
    links.forEach((worker, link) -> named.put(worker.toString(), link));
    return named.isEmpty() ? null : named;
  }

  /** For a message, such as "worker-0, worker-1 (laptop)". */
  public synchronized String names(Collection<PeerId> workers) {
    String first =
        workers.stream().sorted().limit(NAMED).map(this::name).collect(Collectors.joining(", "));
    return workers.size() <= NAMED ? first : first + " and " + (workers.size() - NAMED) + " more";
  }

  private String name(PeerId worker) {
    WorkerMachine machine = machines.get(worker);
    return machine == null || machine.local()
        ? worker.toString()
        : worker + " (" + machine.host() + ")";
  }

  /** Whether the worker trains on data of its own. */
  public synchronized boolean hasOwnData(PeerId worker) {
    WorkerMachine machine = machines.get(worker);
    return machine != null && Boolean.TRUE.equals(machine.ownData());
  }

  synchronized @Nullable WorkerMachine machine(PeerId worker) {
    return machines.get(worker);
  }

  synchronized void forget(PeerId worker) {
    machines.remove(worker);
    links.remove(worker);
  }
}
