package org.estafette.algorithm.server;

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

  /** The unassigned steps that the worker may get. */
  final long leftFor(KnownWorker worker) {
    return budget.unassigned() - (standsBack(worker) ? budget.keptForTrusted() : 0);
  }

  /** Whether the worker is considered for a round now. */
  boolean isEligible(KnownWorker worker, double at) {
    return leftFor(worker) > 0 && !slowWorkers.waits(worker, at);
  }

  /** The steps that an eligible worker gets if its schedule wants so many; 0 for no round. */
  int grant(KnownWorker worker, int wanted, double at) {
    return (int) Math.min(wanted, Math.min(leftFor(worker), budget.limitFor(worker)));
  }

  /**
   * The steps of the overlapped round after the worker's current one; 0 for none. Near the end, no
   * worker should hold two rounds while another has none, so a round must be left for each.
   */
  int grantOverlapped(KnownWorker worker, int wanted, double at) {
    return leftFor(worker) < (long) wanted * workers.active.count() ? 0 : wanted;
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
    worker.timings.mayCutBatches();
    if (slowWorkers.enabled) {
      slowWorkers.startsAnew(worker);
    }
  }
}
