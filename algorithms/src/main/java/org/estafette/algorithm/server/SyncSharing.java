package org.estafette.algorithm.server;

import java.util.Set;
import java.util.function.Predicate;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Shares steps among the workers of a synchronous round: in the order of their slots, or evenly.
 */
final class SyncSharing extends StepSharing {
  private final @Nullable PhasedOuter phased;
  private Predicate<KnownWorker> selected = worker -> true;

  /** The workers that have yet to be assigned the current round. */
  private int unserved;

  private boolean evenly;

  SyncSharing(
      KnownWorkers workers,
      StepBudget budget,
      SlowWorkers slowWorkers,
      @Nullable PhasedOuter phased) {
    super(workers, budget, slowWorkers);
    this.phased = phased;
  }

  /** See {@link RoundCoordinator#requireSeveralWorkers}. */
  void splitEvenly() {
    evenly = true;
  }

  /** Opens a round for the workers that were selected among so many candidates. */
  void openRound(int candidates, Set<KnownWorker> participants) {
    unserved = candidates;
    selected = participants::contains;
    if (evenly && budget.unassigned() < 2) {
      budget.end();
    }
  }

  @Override
  boolean standsBack(KnownWorker worker) {
    return worker.standing.suspect() && !evenly && workers.anyTrusted(selected);
  }

  @Override
  int grant(KnownWorker worker, Work wanted, double at) {
    int steps = super.grant(worker, wanted, at);
    int sharers = Math.max(1, unserved);
    unserved = sharers - 1;
    if (!evenly) {
      return steps;
    }
    long left = leftFor(worker);
    int even = (int) Math.min(steps, Math.ceilDiv(left, sharers));
    // A single step cannot be split, and so would get no round.
    return unserved == 0 && left - even == 1 ? even + 1 : even;
  }

  @Override
  int takers() {
    return unserved > 0 ? unserved : super.takers();
  }

  @Override
  double pace() {
    return workers.active.slowestSpeed();
  }

  @Override
  int untilExchange(int steps) {
    return phased == null ? steps : phased.steps(steps);
  }
}
