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
 *     x ← outer(x, w·Δ);  version ← version + 1      SharedModel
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

  /** The weights of the pushes that are being applied. */
  private double[] weights = new double[1];

  /**
   * A server for these parameters.
   *
   * @param parameters x; the server owns them from now on
   * @param outer for vectors of the same length and precision
   */
  public ParameterServer(ServerPlan plan, FlatVector parameters, OuterOptimizer outer) {
    this(
        plan,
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
    this(plan, Policies.asynchronous(plan), scheduled -> model);
    if (plan.compensation() != 0) {
      throw new IllegalArgumentException(
          "delay compensation (expected none: it needs one vector of all parameters)");
    }
  }

  private ParameterServer(
      ServerPlan plan,
      Policies<AsyncSharing> policies,
      Function<WeighedWorkers, SharedModel> model) {
    super(plan, policies, model, null);
    this.weighting = policies.weighting();
    this.sharing = policies.sharing();
    this.held = new HeldAnswers(plan.grace(), workers, sharing);
    this.idle = new IdleWorkers(this, sharing);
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
    boolean overtook = applyOrRefuse(pushes, at, effects);
    reviewWorkers(at);
    answerIfDue(at, effects);
    if (overtook) {
      idle.wake(at, effects); // The rival has also lost any round that it had for overlap.
    }
    sharing.afterEvent(idle, at, effects);
  }

  /**
   * Applies all acceptable pushes, in order, in one pass.
   *
   * @return whether one of them has overtaken a rival
   */
  private boolean applyOrRefuse(List<PseudoGradient> pushes, double at, Effects effects) {
    if (weights.length < pushes.size()) {
      weights = new double[pushes.size()];
    }
    List<PseudoGradient> admitted = new ArrayList<>(pushes.size());
    List<RefusedPush> refused = new ArrayList<>();
    boolean overtook = false;
    for (PseudoGradient push : pushes) {
      long staleness = version + admitted.size() - push.header().version();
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
      weights[admitted.size()] =
          weight
              * discount
              * guard.trust(push)
              * guard.recordAndWeigh(push, checked, sender, effects);
      admitted.add(push);
      if (plan.compensation() != 0) {
        // Compensation depends on the parameters at the moment this push is applied.
        outerStep(admitted, at, effects);
        admitted.clear();
      }
    }
    outerStep(admitted, at, effects);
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

  private void outerStep(List<PseudoGradient> admitted, double at, Effects effects) {
    if (!admitted.isEmpty()) {
      model.apply(
          admitted,
          weights,
          scheduled,
          effects,
          j -> publish(admitted.get(j), weights[j], admitted.size() > 1, at, effects));
    }
  }

  /** Publishes the version that a push has made, and holds the answer to it. */
  private void publish(
      PseudoGradient push, double weight, boolean merged, double at, Effects effects) {
    KnownWorker sender = scheduled.sender(push);
    Header h = push.header();
    RoundReport report = push.report();
    long staleness = version - h.version();
    version++;
    measure(sender, push, at);
    if (sender.training()) {
      held.roundTook(sender.timings.cycle());
    }
    sender.receipts.recordApplied(h);
    workers.covers(sender, report.coverage());
    tokens += budget.complete(sender, push);
    effects.decided(new Decision.Applied(h, report, staleness, weight, version, merged));
    held.add(sender, h.sequence(), new Outcome.Applied(version, staleness, weight));
    push.discard();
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
    if (held.has(worker)) {
      return; // One of its pushes was applied; the answer follows when the window closes.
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
  void forget(KnownWorker worker) {
    held.forget(worker);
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
    return state(held.state(), held.windowEnds());
  }

  @Override
  public void restore(ServerState state) {
    super.restore(state);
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

  @Override
  @Nullable Outline outlineOf(PseudoGradient push) {
    return push.delta().values() instanceof Outline outline ? outline : null;
  }
}
