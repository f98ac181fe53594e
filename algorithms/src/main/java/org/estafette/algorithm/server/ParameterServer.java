package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import org.apiguardian.api.API;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.path.PathModel;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * The server of asynchronous Local-SGD (arXiv 2401.09135): each push is applied on arrival, and its
 * sender receives the new parameters and its next round without waiting for other workers, unless a
 * grace window is set. At the end of a run, idle workers repeat {@linkplain LateRounds late
 * rounds}.
 */
@API(status = API.Status.STABLE)
public final class ParameterServer extends AbstractServer {
  private static final String GRACE = "grace";
  private static final String LATE = "late";
  private static final double SHORTEST_TIMER = 0.01;

  private final List<Reply> held = new ArrayList<>();

  private double[] weights = new double[1];
  private double windowEnds = Double.NaN;

  /** Whether the timer for late rounds is set. */
  private boolean watchesLateRounds;

  /** Whether a worker was overtaken, and so has lost any round that it had for overlap. */
  private boolean stepsCameBack;

  /** Seconds of the longest round among the pushes that are held. */
  private double longestRound;

  /** An answer that is due now or when the grace window closes. */
  private record Reply(KnownWorkers.Member member, long answers, Outcome outcome) {}

  /** A refused push whose sender has not been answered yet. */
  private record RefusedPush(Header header, Outcome.Refused why) {}

  /**
   * A server for these parameters.
   *
   * @param parameters x; the server owns them from now on
   * @param outer for vectors of the same length and precision
   */
  public ParameterServer(ServerPlan plan, FlatVector parameters, OuterOptimizer outer) {
    super(plan, known -> WholeModel.asynchronous(plan, known, parameters, outer), null);
    if (outer instanceof PhasedOuter) {
      throw new IllegalArgumentException(
          "multi-exchange rounds (expected a RoundCoordinator: such rounds are synchronous)");
    }
  }

  /**
   * A server for any shared model. Not public, or {@link SharedModel} would become API.
   *
   * @param model the server owns it from now on
   */
  ParameterServer(ServerPlan plan, SharedModel model) {
    super(plan, known -> model, null);
    if (plan.compensation() != 0) {
      throw new IllegalArgumentException(
          "delay compensation (expected none: it needs one vector of all parameters)");
    }
  }

  /**
   * The released way to serve modules.
   *
   * @deprecated the configuration of paths makes this server
   */
  @Deprecated
  public ParameterServer(ServerPlan plan, FlatVector initial, PathModel paths) {
    this(plan, new SharedModules(initial, paths));
  }

  @Override
  void onTimer(String timer, double at, Effects effects) {
    if (timer.equals(GRACE)) {
      closeWindow(at, effects);
      afterEvent(at, effects);
    } else if (timer.equals(LATE)) {
      watchesLateRounds = false;
      scheduler.review(at);
      employIdleWorkers(at, effects);
    }
  }

  /** Answers a worker, and looks out for late rounds if there is no work for it. */
  private void reply(
      KnownWorkers.Member member, long answers, Outcome outcome, double at, Effects effects) {
    if (!answer(member, answers, outcome, at, effects)) {
      watchLateRounds(effects);
    }
  }

  /** Without shared steps, only the timer looks for late rounds. This starts it. */
  private void watchLateRounds(Effects effects) {
    if (!scheduler.finishTogether()
        && !watchesLateRounds
        && !scheduler.exhausted()
        && scheduler.nearsItsEnd()) {
      lookAgainIn(LateRounds.PATIENCE, effects);
    }
  }

  /** With shared steps, any event may change who would deliver them first. */
  private void afterEvent(double at, Effects effects) {
    if (scheduler.finishTogether()) {
      employIdleWorkers(at, effects);
    }
  }

  /**
   * Gives the workers that wait shared steps or late rounds. They may get none because others are
   * expected to be quicker, so this is repeated even if nothing happens.
   */
  private void employIdleWorkers(double at, Effects effects) {
    if (finished || scheduler.exhausted()) {
      return;
    }
    double seconds = Double.POSITIVE_INFINITY;
    if (scheduler.finishTogether()) {
      wake(at, effects);
      for (KnownWorkers.Member m : knownWorkers.all()) {
        if (m.live() && m.waiting && scheduler.unassignedFor(m) > 0) {
          double round = m.roundSeconds(1, false);
          seconds = Math.min(seconds, round < LateRounds.PATIENCE ? round : LateRounds.PATIENCE);
        }
      }
    }
    if (scheduler.nearsItsEnd()) {
      double next =
          new LateRounds(knownWorkers, plan.sharesSteps())
              .pair(at, (idle, late) -> wake(idle, scheduler.repeat(idle, late, at), effects));
      seconds = Math.min(seconds, next - at);
    }
    if (Double.isFinite(seconds)) {
      lookAgainIn(seconds, effects);
    }
  }

  private void lookAgainIn(double seconds, Effects effects) {
    watchesLateRounds = true;
    double least = scheduler.finishTogether() ? SHORTEST_TIMER : LateRounds.PATIENCE;
    effects.setTimer(LATE, Math.max(least, seconds));
  }

  @Override
  void abandonRounds(Effects effects) {
    watchesLateRounds = false;
    held.clear();
    windowEnds = Double.NaN;
    finish(effects); // The last push may have been applied in a grace window that never closed.
  }

  @Override
  void onPushes(List<PseudoGradient> members, double at, Effects effects) {
    scheduler.review(at);
    admit(members, at, effects);
    scheduler.review(at);
    endGroup(at, effects);
    if (stepsCameBack) {
      stepsCameBack = false;
      wake(at, effects);
    }
    afterEvent(at, effects);
  }

  @Override
  void onPull(Pull pull, KnownWorkers.Member member, double at, Effects effects) {
    Header h = pull.header();
    Outcome outcome = member.welcome();
    if (pull.diverged() && h.sequence() > member.lastSequence) {
      outcome = guard.diverged(h, effects);
      passOn(member, at, effects);
    }
    member.lastSequence = Math.max(member.lastSequence, h.sequence());
    member.predictable = false;
    scheduler.review(at);
    // A worker asks again and again while it waits, and each answer would bring a whole model.
    if (!(member.waiting && member.aside())) {
      reply(member, h.sequence(), outcome, at, effects);
    }
    afterEvent(at, effects);
  }

  /** Ends the member's round. If it has spoiled the steps, the workers that wait get them first. */
  private void passOn(KnownWorkers.Member member, double at, Effects effects) {
    scheduler.reclaim(member);
    if (member.guardStatus.suspect()) {
      member.waiting = false; // It gets its own answer next.
      wake(at, effects);
    }
  }

  @Override
  void forget(KnownWorkers.Member member) {
    held.removeIf(r -> r.member() == member);
  }

  @Override
  void onMembersChanged(double at, Effects effects) {
    scheduler.review(at);
    wake(at, effects);
    watchLateRounds(effects);
    endGroup(at, effects);
    afterEvent(at, effects);
  }

  /** Applies all acceptable pushes, in order, in one pass. */
  private void admit(List<PseudoGradient> members, double at, Effects effects) {
    List<PseudoGradient> admitted = new ArrayList<>(members.size());
    List<RefusedPush> senders = new ArrayList<>();
    reserve(members.size());
    double weight = plan.weighsBySpeed() ? knownWorkers.shareOfFastest() : plan.weight();
    for (PseudoGradient push : members) {
      KnownWorkers.Member member = knownWorkers.find(push.header().sender());
      Outcome.Refused refused = guard.push(push, member, generation, version);
      if (refused == null && finished) {
        refused = new Outcome.Refused(Refusal.RUN_OVER, "version=" + version);
      }
      double factor = 1;
      if (refused == null) {
        long staleness = version + admitted.size() - push.header().version();
        factor = plan.staleness().factor(staleness);
        if (Double.isNaN(factor)) {
          refused = new Outcome.Refused(Refusal.TOO_STALE, "staleness=" + staleness);
        }
      }
      if (refused != null || member == null) {
        senders.add(new RefusedPush(push.header(), refuse(push, refused, effects)));
        continue;
      }
      if (plan.weighsBySteps()) {
        double steps = push.report().steps() * knownWorkers.stepsPerStepOf(member);
        boolean compressed = EncodedVector.encoding(push.delta()) != null;
        int delay = StepWeight.delay(knownWorkers.live(), member.overlaps, compressed);
        weight = StepWeight.of(steps * delay, knownWorkers.shareOfFastest());
      } else if (scheduler.averages()) {
        weight = scheduler.shareOfSteps(member, push.report().steps());
      }
      member.lastSequence = push.header().sequence();
      stepsCameBack |= member.rival != null;
      scheduler.overtakeRival(member);

      weights[admitted.size()] =
          model.commonWeight(weight) * factor * guard.recordAndWeigh(push, member, effects);
      admitted.add(push);
      if (plan.compensation() != 0) {
        // Compensation depends on the parameters at the moment this push is applied.

        apply(admitted, at, effects);
        admitted.clear();
      }
    }
    apply(admitted, at, effects);
    // Answer refusals last: a duplicate's original may be among the pushes just applied.
    for (RefusedPush r : senders) {
      onRefused(r.header(), r.why(), at, effects);
    }
  }

  private void apply(List<PseudoGradient> admitted, double at, Effects effects) {
    if (!admitted.isEmpty()) {
      model.apply(
          admitted,
          weights,
          crew,
          effects,
          j -> applied(admitted.get(j), weights[j], admitted.size() > 1, at, effects));
    }
  }

  /** Publishes the version that a push has made, and holds the answer to it. */
  private void applied(
      PseudoGradient push, double weight, boolean merged, double at, Effects effects) {
    KnownWorkers.Member member = crew.sender(push);
    long staleness = version - push.header().version();
    version++;
    tokens += push.report().tokens();
    measured(member, push, at);
    member.applied(push.header());
    knownWorkers.covers(member, push.report().coverage());
    scheduler.recordPush(member, push.report().steps());
    effects.decided(
        new Decision.Applied(push.header(), push.report(), staleness, weight, version, merged));
    held.add(
        new Reply(
            member, push.header().sequence(), new Outcome.Applied(version, staleness, weight)));
    push.discard();
  }

  private void measured(KnownWorkers.Member member, PseudoGradient push, double at) {
    knownWorkers.measured(member, push.report().secondsPerStep());
    member.pushedAt = at;
    if (member.busySteps > 0) {
      longestRound = Math.max(longestRound, at - member.assignedAt);
      double overhead = at - member.assignedAt - push.report().seconds();
      if (!member.begins) {
        member.overlap.measured(at - member.assignedAt, push.report().seconds(), member.overlaps);
        member.timed(at - member.assignedAt, push.report().seconds());
      }
      // A worker that starts rounds early may arrive before its steps would be done: the overhead
      // is negative then.
      recordOverhead(member, member.overlaps ? overhead : Math.max(0, overhead));
    }
  }

  /** Answers the sender, unless it no longer belongs to the run. */
  @Override
  void onRefused(Header h, Outcome.Refused why, double at, Effects effects) {
    if (why.reason() == Refusal.WRONG_RUN || why.reason() == Refusal.OLD_INCARNATION) {
      return;
    }
    KnownWorkers.Member member = join(h, effects);
    if (held.stream().anyMatch(r -> r.member() == member)) {
      return; // One of its pushes was applied; the answer follows when the window closes.
    }
    if (h.generation() == generation
        && h.sequence() > member.lastSequence
        && h.round() == member.round) {
      // Only a new push for the current round ends that round, not a late or repeated one.
      passOn(member, at, effects);
    }
    member.lastSequence = Math.max(member.lastSequence, h.sequence());
    reply(member, h.sequence(), member.outcomeOfRefusal(h, why, generation), at, effects);
  }

  /** After pushes were applied: opens, keeps or closes the window, or answers at once. */
  private void endGroup(double at, Effects effects) {
    if (held.isEmpty()) {
      return;
    }
    if (!plan.grace().open()) {
      closeWindow(at, effects);
      return;
    }
    if (plan.grace().quorum() > 0) {
      if (nobodyBusy()) {
        effects.cancelTimer(GRACE);
        closeWindow(at, effects);
        return;
      }
      if (held.size() < plan.grace().quorum()
          || plan.grace().waitsForAll(version - held.size(), version)) {
        return;
      }
    }
    if (Double.isNaN(windowEnds)) {
      double window = plan.grace().slack() > 0 ? slack(at) : plan.grace().seconds(longestRound);
      if (window == 0) {
        closeWindow(at, effects);
        return;
      }
      windowEnds = at + window;
      effects.setTimer(GRACE, window);
    }
    if (plan.grace().predictive() && !anyExpected(at)) {
      effects.cancelTimer(GRACE);
      closeWindow(at, effects);
    }
  }

  /** The longest window that stalls none of the workers whose answers are held. */
  private double slack(double at) {
    double window = Double.POSITIVE_INFINITY;
    for (Reply reply : held) {
      KnownWorkers.Member m = reply.member();
      if (m.overlapped == null || Double.isNaN(m.secondsPerStep())) {
        return 0;
      }
      double used = at - m.pushedAt + m.overlap.seconds();
      window =
          Math.min(
              window, plan.grace().slackSeconds(m.overlapped.steps(), m.secondsPerStep(), used));
    }
    return window;
  }

  private boolean nobodyBusy() {
    return knownWorkers.all().stream().noneMatch(m -> m.live() && m.busySteps > 0);
  }

  private boolean anyExpected(double at) {
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (m.live()
          && m.busySteps > 0
          && m.expectedArrival() <= windowEnds + 1e-9
          && isWorthWaitingFor(m, at)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Steps that a worker does not take while it waits must be made up for by others. So a window
   * that is a share of a round lets no worker wait for more than that share of its own round, or of
   * the steps that it waits for. A push that is overdue by as much is not expected any more.
   */
  private boolean isWorthWaitingFor(KnownWorkers.Member other, double at) {
    if (!plan.sharesSteps() || plan.grace().share() == 0) {
      return true;
    }
    double arrives = at + Math.abs(other.expectedArrival() - at);
    for (Reply reply : held) {
      KnownWorkers.Member m = reply.member();
      double round = Math.min(m.pushedAt - m.assignedAt, m.roundSeconds(other.busySteps, false));
      if (m.active() && arrives - m.pushedAt > plan.grace().seconds(round) + 1e-9) {
        return false;
      }
    }
    return other.active();
  }

  private void closeWindow(double at, Effects effects) {
    windowEnds = Double.NaN;
    longestRound = 0;
    List<Reply> due = List.copyOf(held);
    held.clear();
    for (Reply r : due) {
      reply(r.member(), r.answers(), r.outcome(), at, effects);
    }
    finish(effects);
    if (finished && watchesLateRounds) {
      watchesLateRounds = false;
      effects.cancelTimer(LATE);
    }
  }

  /** Assigns steps that returned to the budget to waiting workers. */
  void wake(double at, Effects effects) {
    if (finished) {
      return;
    }
    // If one worker's step would come too late, so would a slower one's. Asking costs a pass.
    double tooLate = Double.POSITIVE_INFINITY;
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (m.live() && m.waiting && scheduler.unassignedFor(m) > 0) {
        boolean competes = scheduler.finishTogether() && !m.aside() && !m.guardStatus.suspect();
        double step = competes ? m.roundSeconds(1, false) : Double.NaN;
        Assignment round = step >= tooLate ? null : scheduler.next(m, at);
        if (round != null) {
          wake(m, round, effects);
          tooLate = Double.POSITIVE_INFINITY;
        } else if (step < tooLate) {
          tooLate = step;
        }
      }
    }
  }

  private void wake(KnownWorkers.Member member, Assignment round, Effects effects) {
    answer(member, member.lastSequence, member.lastOutcome(), round, effects);
  }

  private void reserve(int n) {
    if (weights.length < n) {
      weights = new double[n];
    }
  }

  @Override
  public ServerState state() {
    List<ServerState.HeldAnswer> answers = new ArrayList<>();
    for (Reply r : held) {
      answers.add(new ServerState.HeldAnswer(r.member().id.slot(), r.answers(), r.outcome()));
    }
    return state(answers, windowEnds);
  }

  @Nullable ScheduleState schedule() {
    if (!scheduler.finishTogether() && !scheduler.averages()) {
      return null;
    }
    return new ScheduleState(
        scheduler.slowWorkers.reviewedAt,
        longestRound,
        watchesLateRounds,
        scheduler.exactSteps(),
        knownWorkers.all().stream().map(ScheduleState.Worker::of).toList());
  }

  void restoreSchedule(ScheduleState state) {
    scheduler.slowWorkers.reviewedAt = state.reviewedAt();
    longestRound = state.longestRound();
    watchesLateRounds = state.watchesLateRounds();
    scheduler.restoreExactly(state.steps());
    state.workers().forEach(worker -> worker.restore(knownWorkers));
  }

  @Override
  public void ownData(PeerId worker, boolean own) {
    scheduler.slowWorkers.ownData(worker, own);
  }

  @Override
  public String whyUnused(PeerId worker) {
    KnownWorkers.Member member = knownWorkers.find(worker);
    return member == null ? "" : scheduler.slowWorkers.whyUnused(member);
  }

  @Override
  public boolean atRest() {
    return true;
  }

  @Override
  public void restore(ServerState state) {
    super.restore(state);
    windowEnds = state.windowEnds();
    // A simulation restores its timers; any other run begins a new generation.
    watchesLateRounds = !finished && knownWorkers.all().stream().anyMatch(m -> m.waiting);
    held.clear();
    for (ServerState.HeldAnswer h : state.held()) {
      KnownWorkers.Member member = knownWorkers.find(PeerId.worker(h.slot()));
      if (member != null) {
        held.add(new Reply(member, h.answers(), h.outcome()));
      }
    }
  }
}
