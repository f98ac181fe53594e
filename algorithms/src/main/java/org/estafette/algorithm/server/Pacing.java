package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a server's workers get their next rounds, and how they divide the last steps of a
 * run. Until then, each worker gets the round that the scheduler chooses. The mailbox decides what
 * becomes of the pushes.
 */
abstract sealed class Pacing permits FreeRunning, Lockstep {
  final ParameterServer server;
  final KnownWorkers workers;
  final RunCoordinator coordinator;
  final StepBudget budget;
  final SlowWorkers slowWorkers;

  Pacing(ParameterServer server) {
    this.server = server;
    this.workers = server.workers;
    this.coordinator = server.coordinator;
    this.budget = server.budget;
    this.slowWorkers = server.slowWorkers;
  }

  abstract void onPull(Pull pull, KnownWorker worker, double at, Effects effects);

  /** Answers the sender of a refused push, which still needs parameters and work. */
  abstract void onRefused(Header h, Outcome.Refused why, double at, Effects effects);

  abstract void onWorkersChanged(double at, Effects effects);

  abstract void onTimer(String timer, double at, Effects effects);

  abstract void offerSteps(double at, Effects effects);

  void joined(Effects effects) {}

  /** Called after a worker has left: no push is expected from it and no answer is due. */
  abstract void forget(KnownWorker worker, Effects effects);

  /** Called when a new generation has voided all rounds. */
  abstract void abandonRounds(Effects effects);

  void beforePushes(double at) {}

  /** Why a push that has passed the guard comes too late; null if it does not. */
  abstract Outcome.@Nullable Refused tooLate(PseudoGradient push, KnownWorker sender, double at);

  /** Called for a push that has been refused and discarded, before {@link #onRefused}. */
  void refused(PseudoGradient push, Outcome.Refused why, double at) {}

  /** The weight of an accepted push, before the factors for staleness, trust and clipping. */
  abstract double weigh(PseudoGradient push, KnownWorker sender, double at);

  /** Called for a push that waits in the mailbox. Returns whether its steps have been counted. */
  abstract boolean keep(PseudoGradient push, KnownWorker sender, Effects effects);

  /** Counts the steps of a push that has just gone into the model. */
  void count(PseudoGradient push, KnownWorker sender) {
    server.count(sender, push);
  }

  /** Called after an event's pushes, of which one may have overtaken a rival's round. */
  void afterPushes(boolean overtook, double at, Effects effects) {}

  /** Takes the mailbox's answer to a push, which it has applied or refused. */
  abstract void answer(
      KnownWorker worker, Header push, Outcome outcome, double at, Effects effects);

  /** Called when the mailbox has answered at the end of an event. */
  abstract void afterAnswers(double at, Effects effects);

  /** Whether the worker will get a next round, whatever the mailbox does with others' pushes. */
  abstract boolean goesOnAlone(KnownWorker worker, boolean justAnswered);

  List<ServerState.HeldAnswer> heldAnswers() {
    return List.of();
  }

  /** When a timer will send answers; NaN if none will. */
  double windowEnds() {
    return Double.NaN;
  }

  /** Whether a timer will release held answers. */
  boolean answersLater() {
    return false;
  }

  abstract void restore(ServerState saved);

  /** What a simulation must save beyond the {@link ServerState}; null for nothing. */
  abstract @Nullable ScheduleState schedule();

  void restore(ScheduleState saved) {}

  /** Adds the current phase to an assignment, if a round takes several exchanges. */
  Assignment inPhase(Assignment round) {
    return round;
  }

  /**
   * Whether the worker must leave some steps to others. A worker whose push was unusable would
   * probably spoil the same steps again, or hold up the end of the run.
   */
  abstract boolean standsBack(KnownWorker worker);

  /** The number of unassigned batches that the worker may get. The last may be incomplete. */
  final long leftFor(KnownWorker worker) {
    long left = Math.ceilDiv(budget.samplesFor(worker, standsBack(worker)), budget.batch);
    long least = worker.heldBack.needsAnotherRound() ? 1 : 0;
    return Math.min(left, Math.max(least, left - budget.keptForOthers(worker)));
  }

  /** Whether the worker is considered for a round now. */
  boolean isEligible(KnownWorker worker, double at) {
    return leftFor(worker) > 0 && !slowWorkers.waits(worker, at);
  }

  /** How many steps of the wanted work an eligible worker gets; 0 for no round. */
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

  /** How many of a round's steps come before its next exchange. */
  int untilExchange(int steps) {
    return steps;
  }

  void onRestart(KnownWorker worker) {
    if (workers.mayWait) {
      slowWorkers.startsAnew(worker);
    }
  }
}
