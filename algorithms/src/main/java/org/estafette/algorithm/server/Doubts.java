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
 * Collects from a server's decisions which workers the result of a run should be doubted for: those
 * that were in quarantine, are outliers, or ended with unusable pushes while others did not.
 */
public final class Doubts {
  /** Pushes of a worker that may be applied before it is noticed. */
  private static final int UNNOTICED = 64;

  /** Pushes of an outlier after which clearing its mark no longer ends the doubt. */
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
    /** The versions from before its latest pushes were applied. */
    final ArrayDeque<Long> before = new ArrayDeque<>();

    /** The oldest of these when it was first marked or put in quarantine. */
    @Nullable Long goodVersion;

    int refusedInARow;
    int appliedWhileMarked;

    // Reasons: until its next push is applied, until its mark is cleared, and for good.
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

  /** Takes note of a decision. */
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

  /** A push has made that version. */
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

  /** A worker was put in quarantine. */
  public void quarantined(PeerId id, String reason) {
    Worker worker = worker(id);
    worker.goodVersion = worker.goodVersion();
    worker.settled = "it was put in quarantine: " + reason;
  }

  /**
   * A worker was marked as an outlier.
   *
   * @param reason null if its mark was cleared
   */
  public void outlier(PeerId id, @Nullable String reason) {
    Worker worker = worker(id);
    worker.goodVersion = worker.goodVersion();
    worker.marked = reason == null ? null : "it was marked as an outlier: " + reason;
  }

  /** The good pushes of the next worker in its slot must not clear its mark. */
  private void left(PeerId id) {
    Worker worker = workers.get(id);
    if (worker != null) {
      worker.settle();
    }
  }

  /** Continues with a doubt of the run before it was resumed. */
  public void restore(Doubt doubt) {
    Worker worker = worker(doubt.worker());
    worker.settled = doubt.reason();
    worker.goodVersion = doubt.goodVersion();
  }

  /** Frees what is known of a worker that has long been gone, unless it is doubted. */
  public void forget(PeerId id) {
    workers.computeIfPresent(id, (unused, worker) -> worker.reason(true) == null ? null : worker);
  }

  /** The doubts at this moment, by worker. */
  public List<Doubt> all() {
    // If nobody's pushes pass, the run is at fault, and not a machine.
    boolean somePass =
        workers.values().stream().anyMatch(w -> !w.before.isEmpty() && w.refused == null);
    return all(somePass);
  }

  /** The same without those that a single good push would end. */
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
