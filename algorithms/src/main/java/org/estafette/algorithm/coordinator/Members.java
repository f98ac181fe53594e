package org.estafette.algorithm.coordinator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.PeerId;

/**
 * For each worker of a {@link RunCoordinator}: whether it has data of its own, and can split a
 * batch.
 */
public final class Members {
  private final Set<PeerId> withOwnData = new HashSet<>();
  private final Map<PeerId, Integer> parts = new HashMap<>();
  private boolean extraSteps;

  Members() {}

  /**
   * Admits a worker, before its first round.
   *
   * @param ownData whether it has data of its own, so that no other can train in its place
   * @param divides whether it can train on parts of batches
   */
  public void admit(PeerId worker, boolean ownData, boolean divides) {
    if (ownData) {
      withOwnData.add(worker);
    } else {
      withOwnData.remove(worker);
    }
    parts(worker, divides ? Integer.MAX_VALUE : 1);
  }

  /** Records into how many parts a worker can divide a batch. A script says so after joining. */
  public void parts(PeerId worker, int most) {
    parts.put(worker, most);
  }

  public int parts(PeerId worker) {
    return parts.getOrDefault(worker, 1);
  }

  /** Whether the worker can train on a part of a batch. */
  public boolean divides(PeerId worker) {
    return parts(worker) > 1;
  }

  /** Whether nobody else has the worker's data. */
  public boolean hasOwnData(PeerId worker) {
    return withOwnData.contains(worker);
  }

  /** Sets whether steps on a worker's own data are extra, or count towards the run's length. */
  public void extraSteps(boolean extra) {
    extraSteps = extra;
  }

  /** Whether the worker's steps come on top of the run's. */
  public boolean takesExtraSteps(PeerId worker) {
    return extraSteps && hasOwnData(worker);
  }

  /** Whether any worker takes extra steps. Speed alone then does not say whom the run needs. */
  public boolean anyTakesExtraSteps() {
    return extraSteps && !withOwnData.isEmpty();
  }
}
