package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.coordinator.Members;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.server.parameters.CoverageParts;
import org.estafette.memory.Coverage;
import org.jspecify.annotations.Nullable;

/** The workers that a server knows, by slot, and the parameters that each of them trains. */
final class KnownWorkers {
  private static final Comparator<KnownWorker> BY_SLOT =
      Comparator.comparingInt(w -> w.id().slot());

  // The list is for iteration and the map for look-up: one tree is too slow in large simulations.
  private final List<KnownWorker> bySlot = new ArrayList<>();
  private final Map<Integer, KnownWorker> index = new HashMap<>();

  private final Map<KnownWorker, Coverage> coverages = new IdentityHashMap<>();

  private final BitSet ofCoordinator = new BitSet();
  private int partial;
  final ActiveWorkers active = new ActiveWorkers(bySlot);
  final Members members;
  final Roster roster;

  /** Whether the run can do without a worker that is too slow. */
  final boolean mayWait;

  /** Whether each worker stays on data that the others do not see. */
  final boolean ownShards;

  KnownWorkers(Members members, Roster roster, boolean mayWait, boolean ownShards) {
    this.members = members;
    this.roster = roster;
    this.mayWait = mayWait;
    this.ownShards = ownShards;
  }

  @Nullable KnownWorker find(PeerId id) {
    return index.get(id.slot());
  }

  KnownWorker add(PeerId id) {
    KnownWorker worker = new KnownWorker(id, this);
    bySlot.add(-1 - Collections.binarySearch(bySlot, worker, BY_SLOT), worker);
    index.put(id.slot(), worker);
    return worker;
  }

  Collection<KnownWorker> all() {
    return bySlot;
  }

  boolean any(Predicate<KnownWorker> condition) {
    return all().stream().anyMatch(condition);
  }

  /** Whether a live worker is not suspect, and meets the condition. */
  boolean anyTrusted(Predicate<KnownWorker> condition) {
    return any(w -> w.live() && !w.standing.suspect() && condition.test(w));
  }

  /**
   * Whether this is the fastest trusted worker on the run's data, while others take extra steps.
   */
  boolean leadsRunsData(KnownWorker worker) {
    return members.anyTakesExtraSteps()
        && !anyTrusted(w -> !hasOwnData(w) && w.timings.speed() > worker.timings.speed());
  }

  boolean divides(KnownWorker worker) {
    return members.divides(worker.id());
  }

  void startedByCoordinator(PeerId worker) {
    ofCoordinator.set(worker.slot());
  }

  boolean isOfCoordinator(int slot) {
    return ofCoordinator.get(slot);
  }

  boolean hasOwnData(KnownWorker worker) {
    return members.hasOwnData(worker.id());
  }

  void covers(KnownWorker worker, Coverage coverage) {
    Coverage before = coverages.put(worker, coverage);
    partial -= before == null || before.isAll() ? 0 : 1;
    partial += coverage.isAll() ? 0 : 1;
  }

  /** The parameters that the worker's latest push covered; null if none is recorded. */
  @Nullable Coverage coverage(KnownWorker worker) {
    return coverages.get(worker);
  }

  /** Until its first push, a worker is taken to cover everything. */
  boolean mayCover(KnownWorker worker, Coverage part) {
    Coverage coverage = coverage(worker);
    return coverage == null || CoverageParts.has(coverage, part);
  }

  boolean anyPartial() {
    return partial > 0;
  }

  void clear() {
    bySlot.clear();
    index.clear();
    coverages.clear();
    partial = 0;
    active.clear();
  }
}
