package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/** Tracks which workers take part, which have returned after a loss, and why others left. */
final class ParticipantTracker {
  private final TreeSet<PeerId> live = new TreeSet<>();
  private final TreeSet<PeerId> seen = new TreeSet<>();
  private final Map<PeerId, Departure> departures = new HashMap<>();
  private final TreeSet<PeerId> excused = new TreeSet<>();

  /** The number of the injected fault that has killed each worker. */
  private final Map<PeerId, Long> kills = new HashMap<>();

  private int restarts;

  private record Departure(String cause, boolean orderly) {}

  /** Continues the count of a resumed run. */
  void resume(int restartsBefore) {
    restarts = restartsBefore;
  }

  /** Marks a worker from before the resume as still live. */
  void present(PeerId worker) {
    seen.add(worker);
    live.add(worker);
  }

  /** Stores the cause of a departure that is about to be reported. */
  void departs(PeerId worker, String cause, boolean orderly) {
    departures.put(worker, new Departure(cause, orderly));
  }

  /** An injected fault with that number kills the worker. */
  void killed(PeerId worker, long fault) {
    kills.put(worker, fault);
  }

  /** Its departure loses nothing, and its next incarnation counts as its first. */
  void expectBack(PeerId worker) {
    excused.add(worker);
  }

  Metric.WorkerEvent joined(double at, Decision.Joined j) {
    // A worker's first incarnation in this part of the run is not a restart, whatever its number.
    boolean again = !seen.add(j.worker());
    live.add(j.worker());
    restarts += again ? 1 : 0;
    departures.remove(j.worker());
    kills.remove(j.worker());
    excused.remove(j.worker());
    return new Metric.WorkerEvent(
        at,
        j.worker().toString(),
        again ? Metric.Kind.RESTARTED : Metric.Kind.JOINED,
        "incarnation " + j.incarnation(),
        j.incarnation(),
        null);
  }

  /** Null for a worker known only from before the resume, whose departure is already recorded. */
  Metric.@Nullable WorkerEvent left(double at, Decision.Left l) {
    if (!live.remove(l.worker()) && !seen.contains(l.worker())) {
      return null;
    }
    Departure why = departures.remove(l.worker());
    if (excused.remove(l.worker()) && why != null) {
      seen.remove(l.worker());
      return new Metric.WorkerEvent(
          at, l.worker().toString(), Metric.Kind.LEFT, why.cause(), l.incarnation(), 0);
    }
    String cause = why == null ? null : why.cause();
    Long fault = kills.remove(l.worker());
    if (fault != null) {
      cause = "killed by injected fault " + fault + (cause == null ? "" : ": " + cause);
    }
    return new Metric.WorkerEvent(
        at,
        l.worker().toString(),
        why != null && why.orderly() ? Metric.Kind.LEFT : Metric.Kind.LOST,
        DepartureReason.of(cause, l.stepsLost()),
        l.incarnation(),
        l.stepsLost());
  }

  /** Should this worker ever return, it counts as new. */
  void forget(PeerId worker) {
    seen.remove(worker);
    departures.remove(worker);
    kills.remove(worker);
    excused.remove(worker);
  }

  /** The live workers, without the subservers. */
  Set<PeerId> workers() {
    return live.headSet(PeerId.subserver(0));
  }

  /** Number of workers that have returned after a loss. */
  int restarts() {
    return restarts;
  }
}
