package org.estafette.actor.server;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * The workers whose scripts are out of data. They take no part in rounds, and wait until all others
 * are out of data too. Then they are released with the run's model, and each script either ends or
 * begins another epoch, for which its worker registers again.
 */
final class WaitingWorkers {
  /** A script that waits after that many epochs, or has been released. */
  private record Entry(RegisteredWorker worker, long epochs, boolean released) {}

  private final Map<PeerId, Entry> entries = new TreeMap<>();

  /** Workers that have left on purpose, so that nobody waits for them. */
  private final Set<PeerId> departed = new HashSet<>();

  /** The released scripts that may begin their next loop only after a leading script has. */
  private final Set<PeerId> held = new HashSet<>();

  private boolean completed;

  /** Whether a script of the owner is among those that have ended, which no guest can undo. */
  private boolean ownerCompleted;

  void add(RegisteredWorker worker, long epochs) {
    entries.put(worker.id(), new Entry(worker, epochs, false));
  }

  /** A worker trains in this slot again. */
  void registered(RegisteredWorker worker) {
    entries.remove(worker.id());
    departed.remove(worker.id());
    held.remove(worker.id());
    ownerCompleted &= worker.guest();
    completed = ownerCompleted;
  }

  /**
   * A worker is gone, whether it waited or not.
   *
   * @param orderly whether it left on purpose
   */
  void gone(RegisteredWorker worker, boolean orderly) {
    Entry entry = entries.remove(worker.id());
    if (orderly) {
      departed.add(worker.id());
    }
    held.remove(worker.id());
    if (orderly && entry != null && entry.released()) {
      ended(worker.guest());
    }
  }

  /** A script has ended after its loop, whether the code there has succeeded or not. */
  void ended(boolean guest) {
    completed = true;
    ownerCompleted |= !guest;
  }

  /** Records whether the worker's script waits to begin a loop, so that no other waits for it. */
  void hold(PeerId worker, boolean waits) {
    if (waits) {
      held.add(worker);
    } else {
      held.remove(worker);
    }
  }

  /** The released workers whose scripts are running the code after their loop. */
  List<RegisteredWorker> busy() {
    return entries.values().stream()
        .filter(e -> e.released() && !held.contains(e.worker().id()))
        .map(Entry::worker)
        .toList();
  }

  /** Whether the worker's script has been released with the model. */
  boolean isReleased(PeerId worker) {
    Entry entry = entries.get(worker);
    return entry != null && entry.released();
  }

  @Nullable RegisteredWorker find(PeerId worker) {
    Entry entry = entries.get(worker);
    return entry == null ? null : entry.worker();
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  List<RegisteredWorker> all() {
    return entries.values().stream().map(Entry::worker).toList();
  }

  /** The workers that are not released yet, and so are free to evaluate a model. */
  List<RegisteredWorker> idle() {
    return entries.values().stream().filter(e -> !e.released()).map(Entry::worker).toList();
  }

  /** Whether some scripts wait to be released, and none is running the code after its loop. */
  boolean allIdle() {
    return !idle().isEmpty() && busy().isEmpty();
  }

  /** How many of the expected workers neither wait nor have left: they may still be starting. */
  int missing(int expected) {
    return Math.max(0, expected - entries.size() - departed.size());
  }

  /**
   * Releases the scripts that have completed the fewest epochs. The others go on waiting until
   * these have caught up.
   */
  Collection<RegisteredWorker> release() {
    List<Entry> idle = entries.values().stream().filter(e -> !e.released()).toList();
    long fewest = idle.stream().mapToLong(Entry::epochs).min().orElse(0);
    List<RegisteredWorker> released =
        idle.stream().filter(e -> e.epochs() == fewest).map(Entry::worker).toList();
    released.forEach(w -> entries.put(w.id(), new Entry(w, fewest, true)));
    return released;
  }

  /** Whether scripts have ended after their release, and no other has trained since. */
  boolean completed() {
    return completed && entries.isEmpty();
  }

  /** Like {@link #completed}, even if other scripts have yet to end. */
  boolean hasEnded() {
    return completed;
  }

  /** Whether a script of the owner has ended after its release, and none has trained since. */
  boolean ownerCompleted() {
    return ownerCompleted;
  }
}
