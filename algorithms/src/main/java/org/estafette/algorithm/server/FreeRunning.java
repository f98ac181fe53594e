package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.PATIENCE;

import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Weighting;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * The pacing of an asynchronous server: each worker goes on once the mailbox has answered it. The
 * workers of a common round or a grace window wait for each other, but only briefly for a late one.
 * Subclasses decide when {@link IdleWorkers} repeat late rounds at the end of a run.
 */
abstract sealed class FreeRunning extends Pacing permits FirstComeFirstServed, FinishTogether {
  final IdleWorkers idle;
  private final HeldAnswers held;
  private final CommonRound common;
  private final Weighting weighting;
  private final GraceWindow grace;

  /** Whether a grace window limits each wait to a share of the waiting worker's own round. */
  private final boolean limitsWaits;

  FreeRunning(ParameterServer server) {
    super(server);
    this.common = server.common;
    this.weighting = server.scheduled.weighting();
    this.grace = server.plan.grace();
    this.limitsWaits =
        grace.share() > 0 && (budget instanceof SharedSteps || server.plan.favoursTheFast());
    this.held = new HeldAnswers(grace, workers, this);
    this.idle = new IdleWorkers(server, this);
  }

  @Override
  void beforePushes(double at) {
    reviewWorkers(at);
  }

  @Override
  Outcome.@Nullable Refused tooLate(PseudoGradient push, KnownWorker sender, double at) {
    if (server.finished) {
      return new Outcome.Refused(Refusal.RUN_OVER, "version=" + server.version);
    }
    Outcome.Refused expired = weighting.expired(push, sender, server.scheduled, at);
    if (expired != null) {
      server.measure(sender, push, at); // Or its next round would expire too.
    }
    return expired;
  }

  @Override
  double weigh(PseudoGradient push, KnownWorker sender, double at) {
    return server.model.commonWeight(weighting.weigh(push, sender, server.scheduled, at));
  }

  @Override
  boolean keep(PseudoGradient push, KnownWorker sender, Effects effects) {
    sender.stopWaiting(); // A new round would take the place of the one that the push ends.
    return false;
  }

  @Override
  void count(PseudoGradient push, KnownWorker sender) {
    if (sender.training()) {
      held.roundTook(sender.timings.cycle());
    }
    workers.covers(sender, push.report().coverage());
    super.count(push, sender);
  }

  @Override
  void afterPushes(boolean overtook, double at, Effects effects) {
    reviewWorkers(at);
    answerIfDue(at, effects);
    if (overtook) {
      idle.wake(at, effects); // The rival has also lost any round that it had for overlap.
    }
    afterEvent(at, effects);
  }

  @Override
  void answer(KnownWorker worker, Header h, Outcome outcome, double at, Effects effects) {
    if (outcome instanceof Outcome.Refused why) {
      passOn(worker, at, effects);
      replyToRefusal(worker, h, why, at, effects);
    } else {
      held.add(worker, h.sequence(), outcome);
    }
  }

  @Override
  void afterAnswers(double at, Effects effects) {
    afterPushes(false, at, effects);
  }

  @Override
  boolean goesOnAlone(KnownWorker worker, boolean justAnswered) {
    return coordinator.available() && (justAnswered || held.has(worker));
  }

  private void answerIfDue(double at, Effects effects) {
    if (!common.exists()) {
      if (held.updateWindow(server.version, at, effects)) {
        closeWindow(at, effects);
      }
    } else if (!common.isOver(at)) {
      for (HeldAnswers.Answer due : held.keepUntilEnd(common, at, effects)) {
        reply(due.worker(), due.sequence(), due.outcome(), at, effects);
      }
    } else if (!held.isEmpty()) {
      effects.cancelTimer(HeldAnswers.TIMER);
      closeWindow(at, effects);
    }
  }

  private void closeWindow(double at, Effects effects) {
    common.begin(at);
    reviewWorkers(at);
    for (HeldAnswers.Answer due : held.release()) {
      reply(due.worker(), due.sequence(), due.outcome(), at, effects);
    }
    server.finish(effects);
    if (server.finished) {
      idle.cancelTimer(effects);
    }
  }

  private void reply(
      KnownWorker worker, long answers, Outcome outcome, double at, Effects effects) {
    server.answer(worker, answers, outcome, at, effects);
    if (worker.waiting()) {
      onIdle(effects);
    }
  }

  @Override
  void onPull(Pull pull, KnownWorker worker, double at, Effects effects) {
    Header h = pull.header();
    if (server.mailbox.keeps(worker)) {
      if (!worker.receipts.isNew(h)) {
        return; // The worker has pushed since, and waits for the answer to that.
      }
      forgetInMailbox(worker, effects);
    }
    Outcome outcome = worker.receipts.welcome();
    if (pull.diverged() && worker.receipts.isNew(h)) {
      outcome = server.guard.diverged(h, effects);
      passOn(worker, at, effects);
    }
    worker.receipts.recordSeen(h);
    replan(at);
    // A waiting worker pulls again after each timeout, and each answer would cost a whole model.
    if (!(worker.waiting() && worker.participation.aside())) {
      reply(worker, h.sequence(), outcome, at, effects);
    }
    afterEvent(at, effects);
  }

  @Override
  void onRefused(Header h, Outcome.Refused why, double at, Effects effects) {
    KnownWorker worker = server.join(h, effects);
    if (held.has(worker) || server.mailbox.keeps(worker)) {
      return; // One of its pushes was accepted, and the answer to that will follow.
    }
    if (h.generation() == server.generation
        && worker.receipts.isNew(h)
        && h.round() == worker.roundNumber()) {
      // Only a new push for the current round ends that round, not a late or repeated one.
      passOn(worker, at, effects);
    }
    if (why.reason() == Refusal.EXPIRED) {
      replan(at); // Its link is known now, and longer rounds may make it useful.
    }
    worker.receipts.recordSeen(h);
    replyToRefusal(worker, h, why, at, effects);
  }

  private void replyToRefusal(
      KnownWorker worker, Header h, Outcome.Refused why, double at, Effects effects) {
    Outcome outcome = worker.receipts.outcomeOfRefusal(h, why, server.generation);
    reply(worker, h.sequence(), outcome, at, effects);
  }

  /** Returns the worker's steps to the budget. Other workers get those of a suspect first. */
  private void passOn(KnownWorker worker, double at, Effects effects) {
    budget.reclaim(worker);
    if (worker.standing.suspect()) {
      worker.stopWaiting(); // It gets its own answer next.
      idle.wake(at, effects);
    }
  }

  @Override
  void onWorkersChanged(double at, Effects effects) {
    replan(at);
    idle.wake(at, effects);
    onIdle(effects);
    answerIfDue(at, effects);
    afterEvent(at, effects);
  }

  @Override
  void onTimer(String timer, double at, Effects effects) {
    if (timer.equals(HeldAnswers.TIMER)) {
      closeWindow(at, effects);
      afterEvent(at, effects);
    } else if (timer.equals(IdleWorkers.TIMER)) {
      replan(at);
      idle.onTimer(at, effects);
    }
  }

  /** Plans anew after workers or speeds have changed. A running common round keeps its deadline. */
  private void replan(double at) {
    if (held.isEmpty() && common.isOver(at)) {
      common.begin(at);
    } else {
      slowWorkers.replan(at);
    }
    reviewWorkers(at);
  }

  /** Decides anew who is among the {@link ActiveWorkers}. */
  private void reviewWorkers(double at) {
    if (reviewsWorkers()) {
      slowWorkers.review(at);
      for (KnownWorker w : workers.all()) {
        w.participation.passOver(isAbsent(w) || weighting.isAbsent(w, server.scheduled));
      }
    }
  }

  /** A pass over thousands of workers at each event is worth saving if no policy needs it. */
  private boolean reviewsWorkers() {
    return passesOverWorkers() || weighting.passesOverWorkers();
  }

  @Override
  void forget(KnownWorker worker, Effects effects) {
    held.forget(worker);
    forgetInMailbox(worker, effects);
  }

  private void forgetInMailbox(KnownWorker worker, Effects effects) {
    if (server.mailbox.forget(worker, effects)) {
      server.finish(effects); // The answer to the run's last push would have ended the run.
    }
  }

  @Override
  void abandonRounds(Effects effects) {
    idle.restoreTimer(false);
    held.discard();
    // The last push may have been applied in a grace window that never closed.
    server.finish(effects);
  }

  @Override
  void offerSteps(double at, Effects effects) {
    idle.wake(at, effects);
  }

  @Override
  List<ServerState.HeldAnswer> heldAnswers() {
    return held.state();
  }

  @Override
  double windowEnds() {
    return held.windowEnds();
  }

  /** A window without an end time is no timer: it waits for pushes that the mailbox may keep. */
  @Override
  boolean answersLater() {
    return !held.isEmpty() && !Double.isNaN(held.windowEnds());
  }

  @Override
  void restore(ServerState saved) {
    held.restore(saved);
    // A simulation restores its timers; any other run begins a new generation.
    idle.restoreTimer(!server.finished && workers.any(KnownWorker::waiting));
  }

  @Override
  @Nullable ScheduleState schedule() {
    return reviewsWorkers() ? server.schedule(held.longestRound(), idle.timerSet()) : null;
  }

  @Override
  void restore(ScheduleState saved) {
    held.restore(saved);
    idle.restoreTimer(saved.watchesLateRounds());
  }

  @Override
  boolean standsBack(KnownWorker worker) {
    return worker.standing.suspect() && workers.anyTrusted(other -> true);
  }

  /** Finds work for the idle workers, and sets the timer for the next attempt. */
  abstract void employ(double at, Effects effects);

  void onIdle(Effects effects) {}

  void afterEvent(double at, Effects effects) {}

  /** Chooses the worker that repeats a late round, from a list with the fastest first. */
  abstract KnownWorker backupAmong(List<KnownWorker> idle, Work work);

  /** The time from which the backup should repeat the holder's round. */
  abstract double repeatAt(KnownWorker holder, KnownWorker backup, double now);

  /**
   * The worker's rank in the competition for the last steps, where lower is better. If a worker
   * gets no steps, neither does one of the same or a higher rank. NaN if it does not compete.
   */
  double rank(KnownWorker worker) {
    return Double.NaN;
  }

  /**
   * Whether a grace window with these answers should stay open for the other worker's push. No
   * worker waits longer than the window's share of its own round, or of the time that it would need
   * for the other's steps. An overdue push is expected after as much time again as it is late.
   */
  boolean isWorthWaitingFor(KnownWorker other, List<HeldAnswers.Answer> held, double at) {
    if (!limitsWaits) {
      return true;
    }
    int steps = other.assignedSteps();
    double arrives = at + Math.abs(other.timings.expectedArrival(other.round()) - at);
    for (HeldAnswers.Answer answer : held) {
      KnownWorker w = answer.worker();
      double round = Math.min(w.timings.cycle(), w.timings.roundSeconds(steps));
      if (w.participation.active()
          && arrives - w.timings.pushedAt() > grace.seconds(round) + HeldAnswers.TIE) {
        return false;
      }
    }
    return other.participation.active();
  }

  /** Whether {@link #isAbsent} can ever be true. */
  boolean passesOverWorkers() {
    return false;
  }

  /** Whether the worker gets no steps although some are left. */
  boolean isAbsent(KnownWorker worker) {
    return false;
  }

  /**
   * The time at which the holder's round has taken twice as long as it should over the backup's
   * link, plus a few seconds.
   *
   * @param standard gives the speed that the round should have
   * @param fallback gives the speed if that of {@code standard} is unknown
   */
  static double overdueAt(
      KnownWorker holder, KnownWorker backup, Timings standard, Timings fallback) {
    Round round = holder.round();
    Timings known = standard.speedKnown() ? standard : fallback;
    double training = known.speedKnown() ? round.steps() * known.steps.step(round.share()) : 0;
    // A push that also carries held-back steps gets more time, at most that of repeating them.
    double ofHeldBack =
        known.speedKnown()
            ? Math.min(
                holder.heldBack.steps() * known.secondsPerStep(),
                holder.timings.exchange() + holder.timings.forWholePush())
            : 0;
    return round.assignedAt()
        + 2 * (training + ofHeldBack + Math.max(0, backup.timings.overhead()))
        + PATIENCE;
  }
}
