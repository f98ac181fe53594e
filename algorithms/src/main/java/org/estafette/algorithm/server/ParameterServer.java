package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.scheduler.Weighting;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * The server of asynchronous Local-SGD (arXiv 2401.09135, Algorithm 2). The workers of a common
 * round wait for each other, but only briefly for one that is late or has failed.
 *
 * <pre>
 * when a worker pushes Δ, computed from version v:
 *     refuse Δ if it is unusable                     AdmissionGuard
 *     w ← weight · staleness(version − v) · clip     Weighting
 *     hand Δ and w to the method                     Mailbox
 * when the mailbox applies Δ, by default at once:
 *     x ← outer(x, w·Δ);  version ← version + 1      SharedModel
 * when the mailbox answers, by default at once:
 *     hold the answer                                HeldAnswers
 * when the common round or the grace window ends, or at once without them:
 *     send each held worker x and its next round     RoundScheduler
 * when a worker has no round:
 *     give it steps that came back, or are late      IdleWorkers
 * </pre>
 */
public final class ParameterServer extends AbstractServer {
  private final Weighting weighting;
  private final AsyncSharing sharing;
  private final HeldAnswers held;
  private final IdleWorkers idle;
  private final ServerMailbox mailbox;

  /** A server that applies each push as it arrives. */
  public ParameterServer(ServerPlan plan, FlatVector parameters, OuterOptimizer outer) {
    this(plan, parameters, outer, Mailbox.ON_ARRIVAL);
  }

  /**
   * A server for these parameters.
   *
   * @param parameters x; the server owns them from now on
   * @param outer for vectors of the same length and precision
   */
  public ParameterServer(
      ServerPlan plan, FlatVector parameters, OuterOptimizer outer, Mailbox mailbox) {
    this(
        plan,
        mailbox,
        Policies.asynchronous(plan),
        scheduled -> WholeModel.asynchronous(plan, scheduled, parameters, outer));
    if (outer instanceof PhasedOuter) {
      throw new IllegalArgumentException(
          "multi-exchange rounds (expected a RoundCoordinator: such rounds are synchronous)");
    }
  }

  /**
   * A server for any shared model.
   *
   * @param model the server owns it from now on
   */
  public ParameterServer(ServerPlan plan, SharedModel model) {
    this(plan, Mailbox.ON_ARRIVAL, Policies.asynchronous(plan), scheduled -> model);
    if (plan.compensation() != 0) {
      throw new IllegalArgumentException(
          "delay compensation (expected none: it needs one vector of all parameters)");
    }
  }

  private ParameterServer(
      ServerPlan plan,
      Mailbox mailbox,
      Policies<AsyncSharing> policies,
      Function<WeighedWorkers, SharedModel> model) {
    super(plan, policies, model, null);
    this.weighting = policies.weighting();
    this.sharing = policies.sharing();
    this.held = new HeldAnswers(plan.grace(), workers, sharing);
    this.mailbox = new ServerMailbox(mailbox, this, held);
    this.idle = new IdleWorkers(this, sharing, this.mailbox::keeps);
  }

  public ServerPlan plan() {
    return plan;
  }

  /** The local steps that are in the model. */
  public long stepsDone() {
    return budget.done();
  }

  /** Hands out no further steps. A region's server gets its work from another server. */
  public void endWork() {
    budget.end();
  }

  /** Hands out steps without a limit, also after {@link #endWork}. */
  public void resumeWork() {
    if (!budget.available()) {
      budget(Long.MAX_VALUE);
      finished = false;
    }
  }

  /** Call this after overwriting the parameters, so that workers get the new ones. */
  public void parametersChanged() {
    model.dropCopies();
  }

  @Override
  void onPushes(List<PseudoGradient> pushes, double at, Effects effects) {
    reviewWorkers(at);
    boolean overtook = receiveOrRefuse(pushes, at, effects);
    reviewWorkers(at);
    answerIfDue(at, effects);
    if (overtook) {
      idle.wake(at, effects); // The rival has also lost any round that it had for overlap.
    }
    sharing.afterEvent(idle, at, effects);
  }

  /**
   * Hands all acceptable pushes to the mailbox, in order.
   *
   * @return whether one of them has overtaken a rival
   */
  private boolean receiveOrRefuse(List<PseudoGradient> pushes, double at, Effects effects) {
    List<RefusedPush> refused = new ArrayList<>();
    boolean overtook = false;
    for (PseudoGradient push : pushes) {
      long staleness = mailbox.version() - push.header().version();
      AdmissionGuard.Checked checked = guard.push(push, generation, version);
      Outcome.Refused why = checked.refusal() != null ? checked.refusal() : tooLate(push, at);
      double discount = why == null ? plan.staleness().factor(staleness) : 0;
      if (Double.isNaN(discount)) {
        why = new Outcome.Refused(Refusal.TOO_STALE, "staleness=" + staleness);
      }
      if (why != null) {
        refuse(push, why, checked, effects);
        refused.add(new RefusedPush(push.header(), why));
        continue;
      }
      KnownWorker sender = scheduled.sender(push);
      sender.receipts.recordSeen(push.header());
      overtook |= overtakeRival(sender);
      weighting.accepted(push, sender, scheduled);
      double weight = model.commonWeight(weighting.weigh(push, sender, scheduled, at));
      double trusted = weight * discount * guard.trust(push);
      mailbox.receive(
          push, trusted * guard.recordAndWeigh(push, checked, sender, effects), at, effects);
    }
    mailbox.commit(at, effects);
    // Answer refusals last: a duplicate's original may be among the pushes just applied.
    for (RefusedPush push : refused) {
      onRefused(push.header(), push.why(), at, effects);
    }
    return overtook;
  }

  private Outcome.@Nullable Refused tooLate(PseudoGradient push, double at) {
    if (finished) {
      return new Outcome.Refused(Refusal.RUN_OVER, "version=" + version);
    }
    KnownWorker sender = scheduled.sender(push);
    Outcome.Refused expired = weighting.expired(push, sender, scheduled, at);
    if (expired != null) {
      measure(sender, push, at); // Or its next round would expire too.
    }
    return expired;
  }

  /** Voids the round of the worker's rival, and says whether there was one. */
  private boolean overtakeRival(KnownWorker worker) {
    KnownWorker rival = worker.rival();
    if (rival != null) {
      budget.voidRound(rival, Voided.OVERTAKEN);
    }
    return rival != null;
  }

  /**
   * Counts the steps of a push that is in the model, and publishes the version that it has made.
   */
  Outcome publish(PseudoGradient push, double weight, boolean merged, Effects effects) {
    KnownWorker sender = scheduled.sender(push);
    Header h = push.header();
    RoundReport report = push.report();
    long staleness = version - h.version();
    version++;
    if (sender.training()) {
      held.roundTook(sender.timings.cycle());
    }
    sender.receipts.recordApplied(h);
    workers.covers(sender, report.coverage());
    tokens += budget.complete(sender, push);
    effects.decided(new Decision.Applied(h, report, staleness, weight, version, merged));
    push.discard();
    return new Outcome.Applied(version, staleness, weight);
  }

  private void answerIfDue(double at, Effects effects) {
    if (!common.exists()) {
      if (held.updateWindow(version, at, effects)) {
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
    finish(effects);
    if (finished) {
      idle.cancelTimer(effects);
    }
  }

  private void reply(
      KnownWorker worker, long answers, Outcome outcome, double at, Effects effects) {
    answer(worker, answers, outcome, at, effects);
    if (worker.waiting()) {
      sharing.onIdle(idle, effects);
    }
  }

  @Override
  void onPull(Pull pull, KnownWorker worker, double at, Effects effects) {
    Header h = pull.header();
    if (mailbox.keeps(worker)) {
      if (!worker.receipts.isNew(h)) {
        return; // The worker has pushed since, and waits for the answer to that.
      }
      forgetInMailbox(worker, effects);
    }
    Outcome outcome = worker.receipts.welcome();
    if (pull.diverged() && worker.receipts.isNew(h)) {
      outcome = guard.diverged(h, effects);
      passOn(worker, at, effects);
    }
    worker.receipts.recordSeen(h);
    replan(at);
    // A worker asks again and again while it waits, and each answer would bring a whole model.
    if (!(worker.waiting() && worker.participation.aside())) {
      reply(worker, h.sequence(), outcome, at, effects);
    }
    sharing.afterEvent(idle, at, effects);
  }

  /** Answers the sender, unless it no longer belongs to the run. */
  @Override
  void onRefused(Header h, Outcome.Refused why, double at, Effects effects) {
    if (why.reason() == Refusal.WRONG_RUN || why.reason() == Refusal.OLD_INCARNATION) {
      return;
    }
    KnownWorker worker = join(h, effects);
    if (held.has(worker) || mailbox.keeps(worker)) {
      return; // One of its pushes was accepted, and the answer to that will follow.
    }
    if (h.generation() == generation
        && worker.receipts.isNew(h)
        && h.round() == worker.roundNumber()) {
      // Only a new push for the current round ends that round, not a late or repeated one.
      passOn(worker, at, effects);
    }
    if (why.reason() == Refusal.EXPIRED) {
      replan(at); // Its link is known now, and longer rounds may make it useful.
    }
    worker.receipts.recordSeen(h);
    reply(worker, h.sequence(), worker.receipts.outcomeOfRefusal(h, why, generation), at, effects);
  }

  /** Ends the round of a push that the mailbox has refused, and answers its sender. */
  void turnAway(KnownWorker worker, Header h, Outcome.Refused why, double at, Effects effects) {
    passOn(worker, at, effects);
    reply(worker, h.sequence(), worker.receipts.outcomeOfRefusal(h, why, generation), at, effects);
  }

  /** Ends the worker's round. If it has spoiled the steps, the workers that wait get them first. */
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
    sharing.onIdle(idle, effects);
    answerIfDue(at, effects);
    sharing.afterEvent(idle, at, effects);
  }

  @Override
  void onTimer(String timer, double at, Effects effects) {
    if (timer.equals(HeldAnswers.TIMER)) {
      closeWindow(at, effects);
      sharing.afterEvent(idle, at, effects);
    } else if (timer.equals(IdleWorkers.TIMER)) {
      replan(at);
      idle.onTimer(at, effects);
    } else if (timer.equals(ServerMailbox.TIMER)) {
      mailbox.onTimer();
    }
  }

  @Override
  void afterEvent(double at, Effects effects) {
    while (mailbox.wake(at, effects)) {
      reviewWorkers(at);
      answerIfDue(at, effects);
      sharing.afterEvent(idle, at, effects);
    }
  }

  /**
   * Plans anew for other workers or speeds. A common round that is under way keeps its deadline.
   */
  private void replan(double at) {
    if (held.isEmpty() && common.isOver(at)) {
      common.begin(at);
    } else {
      sharing.slowWorkers.replan(at);
    }
    reviewWorkers(at);
  }

  /** Decides anew who is among the {@link ActiveWorkers}. */
  private void reviewWorkers(double at) {
    if (reviewsWorkers()) {
      sharing.slowWorkers.review(at);
      for (KnownWorker w : workers.all()) {
        w.participation.passOver(sharing.isAbsent(w) || weighting.isAbsent(w, scheduled));
      }
    }
  }

  /** A pass over thousands of workers at each event is worth saving if no policy needs it. */
  private boolean reviewsWorkers() {
    return sharing.passesOverWorkers() || weighting.passesOverWorkers();
  }

  @Override
  void forget(KnownWorker worker, Effects effects) {
    held.forget(worker);
    forgetInMailbox(worker, effects);
  }

  private void forgetInMailbox(KnownWorker worker, Effects effects) {
    if (mailbox.forget(worker, effects)) {
      finish(effects); // The answer to the run's last push would have ended the run.
    }
  }

  @Override
  void abandonRounds(Effects effects) {
    idle.restoreTimer(false);
    held.discard();
    finish(effects); // The last push may have been applied in a grace window that never closed.
  }

  /** Offers the unassigned steps to the workers that wait. */
  public void wake(double at, Effects effects) {
    idle.wake(at, effects);
  }

  @Override
  public boolean atRest() {
    return true;
  }

  @Override
  public ServerState state() {
    ServerState state = state(held.state(), held.windowEnds());
    mailbox.vectors.addTo(state.vectors());
    return state;
  }

  @Override
  public void close() {
    mailbox.close();
    super.close();
  }

  @Override
  public void restore(ServerState state) {
    super.restore(state);
    mailbox.vectors.restore(state.vectors());
    held.restore(state);
    // A simulation restores its timers; any other run begins a new generation.
    idle.restoreTimer(!finished && workers.any(KnownWorker::waiting));
  }

  @Override
  @Nullable ScheduleState schedule() {
    return reviewsWorkers() ? schedule(held.longestRound(), idle.timerSet()) : null;
  }

  @Override
  void restoreSchedule(ScheduleState state) {
    super.restoreSchedule(state);
    held.restore(state);
    idle.restoreTimer(state.watchesLateRounds());
  }
}
