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
 * Decides when a server's workers get their next rounds, and how they share the steps that are
 * left. While there are many, a worker gets the round that its schedule wants. What becomes of
 * their pushes is up to the mailbox.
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

  /** Handles a worker that asks for work. */
  abstract void onPull(Pull pull, KnownWorker worker, double at, Effects effects);

  /** Handles the sender of a refused push, which still needs parameters and work. */
  abstract void onRefused(Header h, Outcome.Refused why, double at, Effects effects);

  abstract void onWorkersChanged(double at, Effects effects);

  abstract void onTimer(String timer, double at, Effects effects);

  /** Offers the unassigned steps to the workers that wait. */
  abstract void offerSteps(double at, Effects effects);

  /** Called after a worker has joined. */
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

  /** The weight that an accepted push has by itself. */
  abstract double weigh(PseudoGradient push, KnownWorker sender, double at);

  /** Called for a push that the mailbox keeps waiting; says whether its steps have been counted. */
  abstract boolean keep(PseudoGradient push, KnownWorker sender, Effects effects);

  /** Counts the steps of a push that has just gone into the model. */
  void count(PseudoGradient push, KnownWorker sender) {
    server.count(sender, push);
  }

  /**
   * Called after an event's pushes.
   *
   * @param overtook whether one of them has voided a rival's round
   */
  void afterPushes(boolean overtook, double at, Effects effects) {}

  /** Takes the mailbox's answer to a push, which it has applied or refused. */
  abstract void answer(
      KnownWorker worker, Header push, Outcome outcome, double at, Effects effects);

  /** Called when the mailbox has answered at the end of an event. */
  abstract void afterAnswers(double at, Effects effects);

  /** Whether the worker, once answered, goes on whatever the mailbox does with the others. */
  abstract boolean goesOnAlone(KnownWorker worker, boolean justAnswered);

  /** The answers to save, which wait until {@link #windowEnds}. */
  List<ServerState.HeldAnswer> heldAnswers() {
    return List.of();
  }

  /** When a timer will send answers; NaN if none will. */
  double windowEnds() {
    return Double.NaN;
  }

  /** Whether a timer will let workers go on. */
  boolean answersLater() {
    return false;
  }

  /** Goes on from a state that the server has just restored. */
  abstract void restore(ServerState saved);

  /** What a simulation must save beyond that state; null for nothing. */
  abstract @Nullable ScheduleState schedule();

  void restore(ScheduleState saved) {}

  /** A round with the phase that it answers, if it takes several exchanges. */
  Assignment inPhase(Assignment round) {
    return round;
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
