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

  private boolean completed;

  /** A worker begins to wait. */
  void add(RegisteredWorker worker, long epochs) {
    entries.put(worker.id(), new Entry(worker, epochs, false));
  }

  /** A worker trains in this slot again. */
  void registered(PeerId id) {
    entries.remove(id);
    departed.remove(id);
    completed = false;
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
    completed |= orderly && entry != null && entry.released();
  }

  /** The code after a script's loop has failed for good, so that script has ended too. */
  void failedAfterLoop() {
    completed = true;
  }

  /** Whether the worker's script is between its loop and what it does next. */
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

  /** All of them, released or not. */
  List<RegisteredWorker> all() {
    return entries.values().stream().map(Entry::worker).toList();
  }

  /** Those that can evaluate a model, because their scripts are not busy. */
  List<RegisteredWorker> idle() {
    return entries.values().stream().filter(e -> !e.released()).map(Entry::worker).toList();
  }

  /** Whether some wait, and no script is between its loop and what it does next. */
  boolean allIdle() {
    return !entries.isEmpty() && entries.values().stream().noneMatch(Entry::released);
  }

  /** How many of the expected workers neither wait nor have left: they may still be starting. */
  int missing(int expected) {
    return Math.max(0, expected - entries.size() - departed.size());
  }

  /**
   * Releases those that have ended the fewest epochs. The others go on waiting, because these have
   * yet to train the epoch that they have ended.
   */
  Collection<RegisteredWorker> release() {
    long fewest = entries.values().stream().mapToLong(Entry::epochs).min().orElse(0);
    List<RegisteredWorker> released =
        entries.values().stream().filter(e -> e.epochs() == fewest).map(Entry::worker).toList();
    released.forEach(w -> entries.put(w.id(), new Entry(w, fewest, true)));
    return released;
  }

  /** Whether scripts have ended after their release, and no other has trained since. */
  boolean completed() {
    return completed && entries.isEmpty();
  }
}
