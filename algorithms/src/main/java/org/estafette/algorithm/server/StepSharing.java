package org.estafette.algorithm.server;

import org.estafette.algorithm.scheduler.Work;

/**
 * The policy by which workers share the steps that are left. While there are many, a worker gets
 * the round that its schedule wants, so the policies differ mostly at the end of a run.
 */
abstract sealed class StepSharing permits AsyncSharing, SyncSharing {
  final KnownWorkers workers;
  final StepBudget budget;
  final SlowWorkers slowWorkers;

  StepSharing(KnownWorkers workers, StepBudget budget, SlowWorkers slowWorkers) {
    this.slowWorkers = slowWorkers;
    this.workers = workers;
    this.budget = budget;
  }

  /**
   * Whether the worker must leave some steps to others. If its push was unusable, it would probably
   * spoil the same steps again, or hold up the end of the run.
   */
  abstract boolean standsBack(KnownWorker worker);

  /** The unassigned batches that the worker may get, of which the last may be a part. */
  final long leftFor(KnownWorker worker) {
    long left = Math.ceilDiv(budget.samplesFor(worker, standsBack(worker)), budget.batch);
    long least = worker.heldBack.needsAnotherRound() ? 1 : 0;
    return Math.min(left, Math.max(least, left - budget.keptForOthers(worker)));
  }

  /** Whether the worker is considered for a round now. */
  boolean isEligible(KnownWorker worker, double at) {
    return leftFor(worker) > 0 && !slowWorkers.waits(worker, at);
  }

  /** The steps of the wanted work that an eligible worker gets; 0 for no round. */
  int grant(KnownWorker worker, Work wanted, double at) {
    long batches = Math.min(leftFor(worker), budget.limitFor(worker));
    return (int) Math.min(wanted.steps(), batches / wanted.share());
  }

  /**
   * The steps of the overlapped round after the worker's current one; 0 for none. Near the end, no
   * worker should hold two rounds while another has none, so a round must be left for each.
   */
  int grantOverlapped(KnownWorker worker, Work wanted, double at) {
    return leftFor(worker) < (long) wanted.steps() * workers.active.count() ? 0 : wanted.steps();
  }

  /** The number of workers among which the unassigned steps are divided. */
  int takers() {
    return workers.active.count();
  }

  /** The speed of the worker for which all others wait; NaN if they wait for none. */
  double pace() {
    return Double.NaN;
  }

  /** The steps up to the next exchange, in a round of so many. */
  int untilExchange(int steps) {
    return steps;
  }

  /** Called when a new incarnation has taken the worker's slot. */
  void onRestart(KnownWorker worker) {
    if (workers.mayWait) {
      slowWorkers.startsAnew(worker);
    }
  }
}
