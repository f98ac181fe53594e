package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * The workers that a joining worker asks for parameters, in turn: first its neighbours, then all
 * others.
 */
final class BootstrapPeers {
  private final List<PeerId> candidates = new ArrayList<>();
  private final SortedSet<PeerId> joining = new TreeSet<>();
  private int next;

  void candidates(Neighbourhood around, SortedSet<PeerId> live) {
    Set<PeerId> all = new LinkedHashSet<>(around.from());
    all.addAll(live);
    all.remove(around.self());
    candidates.clear();
    candidates.addAll(all);
    joining.retainAll(live);
    next = 0;
  }

  /** The next worker to ask; null if no other worker is live. */
  @Nullable PeerId ask() {
    return candidates.isEmpty() ? null : candidates.get(next++ % candidates.size());
  }

  /** Records that {@code worker} is joining too and cannot answer. */
  void markJoining(PeerId worker) {
    joining.add(worker);
  }

  /**
   * Whether all live workers are joining and {@code self} has the lowest slot, so that it starts
   * with its own parameters.
   */
  boolean mustSeed(PeerId self) {
    return joining.containsAll(candidates)
        && candidates.stream().allMatch(c -> self.compareTo(c) < 0);
  }
}
