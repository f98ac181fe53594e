package org.estafette.algorithm.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Collects from a server's decisions the workers that may have harmed a run: those that were in
 * quarantine, are outliers, or ended with unusable pushes while others did not.
 */
public final class Doubts {
  /** A faulty worker is assumed to be noticed within this many applied pushes. */
  private static final int UNNOTICED = 64;

  /** After this many applied pushes of an outlier, the doubt outlasts its mark. */
  private static final int LASTING = 32;

  /**
   * A worker that may have harmed the run.
   *
   * @param reason what was seen and what was expected
   * @param goodVersion the newest version that has none of its doubtful pushes; null if none of its
   *     pushes was applied
   */
  public record Doubt(PeerId worker, String reason, @Nullable Long goodVersion) {}

  private static final class Worker {
    /** The model's version before each of the worker's latest applied pushes. */
    final ArrayDeque<Long> before = new ArrayDeque<>();

    /** The oldest version in {@link #before} when the worker was first marked or quarantined. */
    @Nullable Long goodVersion;

    int refusedInARow;
    int appliedWhileMarked;

    // The next applied push ends the first reason, a cleared mark the second, nothing the third.
    @Nullable String refused;
    @Nullable String marked;
    @Nullable String settled;

    @Nullable Long goodVersion() {
      return goodVersion != null ? goodVersion : before.peekFirst();
    }

    void settle() {
      settled = marked != null ? marked : settled;
    }

    @Nullable String reason(boolean withRefusals) {
      return marked != null ? marked : settled != null || !withRefusals ? settled : refused;
    }
  }

  private final Map<PeerId, Worker> workers = new TreeMap<>();

  public void decided(Decision decision) {
    switch (decision) {
      case Decision.Applied a -> applied(a.header().sender(), a.version());
      case Decision.Refused r when r.reason().badTraining() ->
          refused(r.header().sender(), r.reason(), r.detail());
      case Decision.Quarantined q -> quarantined(q.worker(), q.reason().key() + ", " + q.detail());
      case Decision.Outlier o -> outlier(o.worker(), o.marked() ? o.reason() : null);
      case Decision.Left l -> left(l.worker());
      default -> {}
    }
  }

  private Worker worker(PeerId id) {
    return workers.computeIfAbsent(id, unused -> new Worker());
  }

  /** Records that the worker's push has produced that version of the model. */
  public void applied(PeerId id, long version) {
    Worker worker = worker(id);
    if (worker.before.size() == UNNOTICED) {
      worker.before.removeFirst();
    }
    worker.before.addLast(version - 1);
    worker.refusedInARow = 0;
    worker.refused = null;
    if (worker.marked != null && ++worker.appliedWhileMarked >= LASTING) {
      worker.settle();
    }
  }

  private void refused(PeerId id, Refusal reason, String detail) {
    Worker worker = worker(id);
    int pushes = ++worker.refusedInARow;
    if (pushes == 1 && reason == Refusal.ONLY_ZEROS) {
      return; // The worker that repeats its steps may get zeros too.
    }
    String what = pushes == 1 ? "its last push was" : "its last " + pushes + " pushes were";
    worker.refused = what + " refused: " + reason.key() + ", " + detail;
  }

  public void quarantined(PeerId id, String reason) {
    Worker worker = worker(id);
    worker.goodVersion = worker.goodVersion();
    worker.settled = "it was put in quarantine: " + reason;
  }

  /** Records that a worker was marked as an outlier; a null reason clears the mark. */
  public void outlier(PeerId id, @Nullable String reason) {
    Worker worker = worker(id);
    worker.goodVersion = worker.goodVersion();
    worker.marked = reason == null ? null : "it was marked as an outlier: " + reason;
  }

  /** A departed worker's mark is final, or the next worker in its slot could clear it. */
  private void left(PeerId id) {
    Worker worker = workers.get(id);
    if (worker != null) {
      worker.settle();
    }
  }

  /** Restores a doubt from before the run was resumed. */
  public void restore(Doubt doubt) {
    Worker worker = worker(doubt.worker());
    worker.settled = doubt.reason();
    worker.goodVersion = doubt.goodVersion();
  }

  public void forget(PeerId id) {
    workers.computeIfPresent(id, (unused, worker) -> worker.reason(true) == null ? null : worker);
  }

  public List<Doubt> all() {
    // If nobody's pushes pass, the run is at fault, and not a machine.
    boolean somePass =
        workers.values().stream().anyMatch(w -> !w.before.isEmpty() && w.refused == null);
    return all(somePass);
  }

  /** The doubts that a single good push would not end. */
  public List<Doubt> lasting() {
    return all(false);
  }

  private List<Doubt> all(boolean withRefusals) {
    List<Doubt> doubts = new ArrayList<>();
    workers.forEach((id, worker) -> {
      String reason = worker.reason(withRefusals);
      if (reason != null) {
        doubts.add(new Doubt(id, reason, worker.goodVersion()));
      }
    });
    return doubts;
  }
}
