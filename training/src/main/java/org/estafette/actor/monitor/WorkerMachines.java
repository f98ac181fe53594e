package org.estafette.actor.monitor;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.estafette.actor.record.WorkerLink;
import org.estafette.actor.record.WorkerMachine;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/** The machine and the link of each worker. Thread-safe. */
public final class WorkerMachines {
  private final Map<PeerId, WorkerMachine> machines = new HashMap<>();
  private final Map<PeerId, WorkerLink> links = new HashMap<>();

  WorkerMachines() {}

  /** A worker has registered from that machine. */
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

  synchronized @Nullable WorkerMachine machine(PeerId worker) {
    return machines.get(worker);
  }

  synchronized void forget(PeerId worker) {
    machines.remove(worker);
    links.remove(worker);
  }
}
