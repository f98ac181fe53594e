package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.mailbox.SynchronousRound;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.robust.Mean;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * The server of Local-SGD (arXiv 2401.09135, Algorithm 2), whose method is a {@link Mailbox}.
 *
 * <pre>
 * when a worker pushes Δ, computed from version v:
 *     refuse Δ if it is unusable                     AdmissionGuard
 *     w ← weight · staleness(version − v) · clip     Weighting
 *     hand Δ and w to the method                     Mailbox
 * when the mailbox applies Δ, or the aggregate of a round:
 *     x ← outer(x, w·Δ);  version ← version + 1      SharedModel
 * when the mailbox answers, or a worker has no round:
 *     choose the moment at which it goes on          Pacing
 *     send it x and its next round                   RoundScheduler
 * </pre>
 */
public final class ParameterServer implements Server {
  /** The round numbers of successive servers are this far apart, so that they never collide. */
  private static final long ROUNDS_PER_SERVER = 1_000_000;

  final ServerPlan plan;
  final SharedModel model;
  final KnownWorkers workers;
  final RunCoordinator coordinator;
  final StepBudget budget;
  final RoundScheduler scheduler;
  final AdmissionGuard guard;
  final WeighedWorkers scheduled;
  final CommonRound common;
  final SlowWorkers slowWorkers;
  final ServerMailbox mailbox;
  final Pacing pacing;
  private final RoundWeights roundWeights;

  long generation;
  long version;
  long tokens;
  boolean finished;
  private long sent;

  /** A server that applies each push as it arrives. */
  public ParameterServer(ServerPlan plan, FlatVector parameters, OuterOptimizer outer) {
    this(plan, parameters, outer, Mailbox.ON_ARRIVAL);
  }

  /** An asynchronous server, which owns the parameters from now on. */
  public ParameterServer(
      ServerPlan plan, FlatVector parameters, OuterOptimizer outer, Mailbox mailbox) {
    this(
        plan,
        mailbox,
        Policies.asynchronous(plan, outer),
        Averaging.UNIFORM,
        scheduled -> new WholeModel(plan, scheduled, parameters, outer, new Mean()));
    Require.argument(
        !(outer instanceof PhasedOuter),
        "multi-exchange rounds on an asynchronous server (expected a synchronous one)");
  }

  /** An asynchronous server for any shared model, which it owns from now on. */
  public ParameterServer(ServerPlan plan, SharedModel model) {
    this(
        plan, Mailbox.ON_ARRIVAL, Policies.asynchronous(plan, null), Averaging.UNIFORM, _ -> model);
    Require.argument(
        plan.compensation() == 0,
        "delay compensation (expected none: it needs one vector of all parameters)");
  }

  /** A server that runs {@link SynchronousRound}s on these parameters, and owns them. */
  public static ParameterServer synchronous(
      ServerPlan plan, FlatVector parameters, OuterOptimizer outer, RoundTerms terms) {
    return new ParameterServer(
        plan,
        new SynchronousRound(),
        Policies.synchronous(plan, terms, outer),
        terms.averaging(),
        scheduled ->
            new WholeModel(plan, scheduled, parameters, outer, terms.aggregation()).reservingSum());
  }

  /** A synchronous server for any shared model, which averages the pushes itself. */
  public static ParameterServer synchronous(ServerPlan plan, SharedModel model, RoundTerms terms) {
    Policies policies = Policies.synchronous(plan, terms, null);
    return new ParameterServer(
        plan, new SynchronousRound(), policies, terms.averaging(), _ -> model);
  }

  private ParameterServer(
      ServerPlan plan,
      Mailbox mailbox,
      Policies policies,
      Averaging averaging,
      Function<WeighedWorkers, SharedModel> model) {
    this.plan = plan;
    this.workers = policies.workers();
    this.budget = policies.budget();
    this.coordinator = budget.coordinator;
    this.scheduled = new WeighedWorkers(workers, budget, policies.weighting());
    this.slowWorkers = new SlowWorkers(workers, budget);
    this.common = new CommonRound(workers.roster, slowWorkers, plan.grace().share());
    this.model = model.apply(scheduled);
    this.mailbox = new ServerMailbox(mailbox, this);
    this.pacing = policies.pacing().apply(this);
    this.scheduler = new RoundScheduler(plan, pacing, scheduled, this.model, common);
    HonestPushes honest = policies.honestPushes(plan, this.model.parameters().length());
    this.guard = new AdmissionGuard(plan, this.model, workers, budget, honest);
    this.roundWeights = new RoundWeights(plan, scheduled, averaging, guard::trust);
  }

  @Override
  public void on(Event event, Effects effects) {
    switch (event) {
      case Event.Started e -> started(e.view().generation(), effects);
      case Event.PeersChanged e -> {
        removeUnreachable(e.view(), effects);
        pacing.onWorkersChanged(e.at(), effects);
      }
      case Event.Received e -> received(e.message(), e.at(), effects);
      case Event.Rejected e -> rejected(e, effects);
      case Event.TimerFired e when e.timer().equals(ServerMailbox.TIMER) -> mailbox.onTimer();
      case Event.TimerFired e -> pacing.onTimer(e.timer(), e.at(), effects);
      case Event.RoundTrained e -> e.delta().close();
      case Event.RoundDropped e -> {}
    }
    wakeMailbox(event.at(), effects);
    reviewHeldBack(event.at(), effects);
  }

  /** Returns to the budget the steps that workers hold back and will never send. */
  void reviewHeldBack(double at, Effects effects) {
    List<KnownWorker> stranded =
        atRest() ? budget.holders().stream().filter(this::willNotSend).toList() : List.of();
    stranded.forEach(worker -> withdraw(worker, effects));
    if (!stranded.isEmpty()) {
      pacing.onWorkersChanged(at, effects);
      wakeMailbox(at, effects);
      reviewHeldBack(at, effects);
    }
  }

  private boolean willNotSend(KnownWorker worker) {
    return worker.heldBack.isLost()
        || (worker.waiting() && !worker.heldBack.travels() && budget.inLastRounds());
  }

  void withdraw(KnownWorker worker, Effects effects) {
    if (!worker.heldBack.isEmpty()) {
      Decision.Withdrawn steps = budget.withdraw(worker);
      tokens -= steps.tokens();
      effects.decided(steps);
    }
  }

  private void wakeMailbox(double at, Effects effects) {
    while (mailbox.wake(at, effects)) {
      pacing.afterAnswers(at, effects);
    }
  }

  private void received(Message message, double at, Effects effects) {
    switch (message) {
      case Pull pull -> pulled(pull, at, effects);
      case PseudoGradient push -> onPushes(List.of(push), at, effects);
      case MergedPush merged -> onPushes(merged.members(), at, effects);
      case KeyMessage keys -> {} // Only a server that protects pushes exchanges keys.
      case Update other -> other.discard();
    }
  }

  private void rejected(Event.Rejected e, Effects effects) {
    Outcome.Refused why = new Outcome.Refused(e.reason(), "refused by the mailbox");
    effects.decided(new Decision.Refused(e.header(), why.reason(), why.detail()));
    onRefused(e.header(), why, e.at(), effects);
  }

  /** Checks the pushes, and hands the acceptable ones to the mailbox in order. */
  private void onPushes(List<PseudoGradient> pushes, double at, Effects effects) {
    pacing.beforePushes(at);
    List<RefusedPush> refused = new ArrayList<>();
    boolean overtook = false;
    for (PseudoGradient push : pushes) {
      Header h = push.header();
      long staleness = mailbox.version() - h.version();
      AdmissionGuard.Checked checked = guard.push(push, generation, version);
      Outcome.Refused why =
          checked.refusal() != null
              ? checked.refusal()
              : pacing.tooLate(push, scheduled.sender(push), at);
      double discount = why == null ? plan.staleness().factor(staleness) : 0;
      if (Double.isNaN(discount)) {
        why = new Outcome.Refused(Refusal.TOO_STALE, "staleness=" + staleness);
      }
      if (why != null) {
        effects.decided(new Decision.Refused(h, why.reason(), why.detail()));
        guard.refused(h, why, checked, effects);
        pacing.refused(push, why, at);
        push.discard();
        refused.add(new RefusedPush(h, why));
        continue;
      }
      KnownWorker sender = scheduled.sender(push);
      sender.receipts.recordSeen(h);
      overtook |= overtakeRival(sender);
      scheduled.weighting().accepted(push, sender, scheduled);
      double trusted = pacing.weigh(push, sender, at) * discount * guard.trust(push);
      mailbox.receive(
          push, trusted * guard.recordAndWeigh(push, checked, sender, effects), at, effects);
    }
    mailbox.commit(at, effects);
    // Answer refusals last: a duplicate's original may be among the pushes just applied.
    for (RefusedPush push : refused) {
      onRefused(push.header(), push.why(), at, effects);
    }
    pacing.afterPushes(overtook, at, effects);
  }

  /** The sender of a refused push still needs work, unless it is of another run or outdated. */
  private void onRefused(Header h, Outcome.Refused why, double at, Effects effects) {
    if (guard.checkOrigin(h) == null) {
      pacing.onRefused(h, why, at, effects);
    }
  }

  /** Voids the round of a worker that trains the same steps, and returns whether there was one. */
  private boolean overtakeRival(KnownWorker worker) {
    KnownWorker rival = worker.rival();
    if (rival != null) {
      budget.voidRound(rival, Voided.OVERTAKEN);
    }
    return rival != null;
  }

  /** Takes one outer step with these pushes, and returns their weights. */
  double[] aggregate(List<PseudoGradient> pushes, Effects effects) {
    double[] weights = model.step(pushes, roundWeights, scheduled, effects);
    version++;
    return weights;
  }

  /** Reports that a push is in the model's latest version, and releases its memory. */
  Outcome publish(PseudoGradient push, double weight, boolean merged, Effects effects) {
    Header h = push.header();
    long staleness = version - 1 - h.version();
    scheduled.sender(push).receipts.recordApplied(h);
    effects.decided(new Decision.Applied(h, push.report(), staleness, weight, version, merged));
    push.discard();
    return new Outcome.Applied(version, staleness, weight);
  }

  void count(KnownWorker sender, PseudoGradient push) {
    tokens += budget.complete(sender, push);
  }

  /** Starts a new generation, which voids all rounds in progress; the workers will pull again. */
  private void started(long newGeneration, Effects effects) {
    model.start();
    if (newGeneration != generation) {
      for (KnownWorker w : workers.all()) {
        leave(w, effects);
      }
      mailbox.clear();
      pacing.abandonRounds(effects);
    }
    generation = newGeneration;
  }

  private void removeUnreachable(View view, Effects effects) {
    for (KnownWorker w : workers.all()) {
      if (w.live() && !view.live().contains(w.id())) {
        leave(w, effects);
      }
    }
  }

  private void pulled(Pull pull, double at, Effects effects) {
    Header h = pull.header();
    Outcome.Refused origin = guard.checkOrigin(h);
    if (origin != null) {
      effects.decided(new Decision.Refused(h, origin.reason(), origin.detail()));
      return;
    }
    KnownWorker worker = join(h, effects);
    worker.timings.pulled(pull);
    if (pull.diverged()) {
      worker.heldBack.lose();
    }
    pacing.onPull(pull, worker, at, effects);
  }

  /** Makes the sender a live worker; the round of its former incarnation is lost. */
  KnownWorker join(Header h, Effects effects) {
    KnownWorker worker = workers.find(h.sender());
    boolean joins =
        worker == null || worker.receipts.incarnation() != h.incarnation() || !worker.live();
    if (worker == null) {
      worker = workers.add(h.sender());
      worker.receipts.restart(h.incarnation());
    } else if (worker.receipts.incarnation() != h.incarnation()) {
      leave(worker, effects);
      worker.receipts.restart(h.incarnation());
      pacing.onRestart(worker);
    }
    if (guard.bindsRounds()) {
      // The worker may still be training a former server's round. If a new round had the same
      // number, the old round's push would be accepted in its place.
      worker.skipRoundsTo((generation - 1) * ROUNDS_PER_SERVER);
    }
    worker.join();
    if (joins) {
      effects.decided(new Decision.Joined(h.sender(), h.incarnation()));
      pacing.joined(effects);
    }
    return worker;
  }

  private void leave(KnownWorker worker, Effects effects) {
    int lost = budget.reclaim(worker);
    withdraw(worker, effects);
    worker.heldBack.restart();
    guard.left(worker);
    model.forget(worker.id());
    pacing.forget(worker, effects);
    if (worker.live()) {
      effects.decided(new Decision.Left(worker.id(), worker.receipts.incarnation(), lost));
    }
    worker.leave();
  }

  /**
   * Sends a worker the parameters and its current or next round. If there is none, it waits.
   *
   * @param answers sequence number of the message that this answers
   */
  void answer(KnownWorker worker, long answers, Outcome outcome, double at, Effects effects) {
    Assignment assignment =
        worker.training() ? scheduler.reassign(worker, at) : scheduler.next(worker, at);
    answer(worker, answers, outcome, assignment, effects);
  }

  void answer(
      KnownWorker worker,
      long answers,
      Outcome outcome,
      @Nullable Assignment round,
      Effects effects) {
    if (outcome instanceof Outcome.Refused why && why.reason().dropsError()) {
      worker.heldBack.lose();
    }
    Assignment assignment = round;
    Header header =
        new Header(plan.run(), PeerId.SERVER, 0, ++sent, generation, version, worker.roundNumber());
    if (assignment == null) {
      worker.startWaiting();
      worker.timings.codec.waits();
    } else {
      assignment = pacing.inPhase(budget.forWorker(worker, assignment));
      effects.decided(new Decision.Assigned(worker.id(), assignment, version));
      if (worker.standing.quarantined()) {
        budget.voidRound(worker, Voided.ON_PROBATION);
      }
    }
    Lease parameters = model.read(worker.id(), worker.shard(), version, effects);
    effects.send(worker.id(), new GlobalModel(header, parameters, answers, outcome, assignment));
  }

  void finish(Effects effects) {
    if (!finished && budget.completed()) {
      finished = true;
      effects.decided(new Decision.Finished(version, coordinator.stepsDone(), tokens));
    }
  }

  @Override
  public FlatVector parameters() {
    return model.parameters();
  }

  @Override
  public void shareParameters() {
    model.shareParameters();
  }

  @Override
  public @Nullable Lease lend(FlatVector vector) {
    return model.lend(vector);
  }

  @Override
  public boolean sameParameters(int shard, int other) {
    return model.sameParameters(shard, other);
  }

  @Override
  public long version() {
    return version;
  }

  @Override
  public long counter() {
    return model.counter(version);
  }

  @Override
  public boolean finished() {
    return finished;
  }

  @Override
  public void budget(long localSteps) {
    long done = coordinator.position();
    Require.argument(
        localSteps > done,
        "budget=%s local steps (expected more than the %s done)",
        localSteps,
        done);
    coordinator.resize(localSteps);
    // Workers that join from now on have a schedule of another length.
    scheduler.forgetRates();
    guard.forgetRates();
  }

  @Override
  public boolean quarantine(PeerId worker, Refusal reason, String detail, Effects effects) {
    return guard.quarantine(worker, reason, detail, effects);
  }

  @Override
  public Release release(PeerId worker, String by, Effects effects) {
    return guard.release(worker, by, effects);
  }

  @Override
  public void close() {
    mailbox.clear();
    model.close();
  }

  @Override
  public boolean atRest() {
    return !mailbox.keepsCountedPushes();
  }

  @Override
  public ServerState state() {
    SequencedMap<String, FlatVector> vectors = model.vectors();
    mailbox.vectors.addTo(vectors);
    return new ServerState(
        ServerState.SCHEMA,
        generation,
        version,
        counter(),
        coordinator.stepsDone(),
        tokens,
        sent,
        finished,
        budget.progressToSave(),
        new SavedWorkers(workers).records(),
        pacing.heldAnswers(),
        pacing.windowEnds(),
        vectors,
        guard.state(),
        budget.openSteps(),
        model.state(),
        coordinator.samplesToSave(tokens));
  }

  @Override
  public void restore(ServerState saved) {
    SavedVectors.check(saved, model.vectors());
    model.restore(saved);
    new SavedWorkers(workers).restore(saved, budget.batch);
    budget.restore(saved);
    guard.restore(saved.guard(), scheduler::rateBefore);

    generation = saved.generation();
    version = saved.version();
    tokens = saved.tokens();
    sent = saved.sent();
    finished = saved.finished();
    mailbox.vectors.restore(saved.vectors());
    pacing.restore(saved);
  }

  /** The momentum of long rounds rebuilds within a few rounds, so only a simulation saves it. */
  @Override
  public ServerState exactState() {
    ServerState state = state();
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>(state.vectors());
    if (model instanceof WholeModel whole) {
      whole.momentum.addTo(vectors);
    }
    return state.with(vectors);
  }

  /** Adds the pacing's two values to the rest of what a simulation must save. */
  ScheduleState schedule(double longestRound, boolean watchesLateRounds) {
    return new ScheduleState(
        slowWorkers.reviewedAt(),
        longestRound,
        watchesLateRounds,
        budget.exactState(),
        new SavedWorkers(workers).details(common),
        scheduled.weighting().state(scheduled),
        workers.roster.plan(),
        common.deadline(),
        common.turnToSave());
  }

  void restoreSchedule(ScheduleState state) {
    slowWorkers.restore(state);
    new SavedWorkers(workers).restoreDetails(state.workers());
    budget.restoreExactly(state.steps());
    if (state.weights() != null) {
      scheduled.weighting().restore(state.weights(), scheduled);
    }
    workers.roster.restore(Objects.requireNonNullElse(state.plan(), RoundPlan.NONE));
    common.restore(state, workers);
    pacing.restore(state);
  }

  @Override
  public void admit(PeerId worker, boolean ownData, boolean divides) {
    workers.members.admit(worker, ownData, divides);
    guard.forgetEvidence(worker); // It has just registered.
  }

  @Override
  public void extraSteps(boolean extra) {
    workers.members.extraSteps(extra);
  }

  @Override
  public void startedByCoordinator(PeerId worker) {
    workers.startedByCoordinator(worker);
  }

  @Override
  public String whyUnused(PeerId worker) {
    KnownWorker known = workers.find(worker);
    return known == null ? "" : slowWorkers.whyUnused(known);
  }

  @Override
  public ExchangeTimes exchangeTimes() {
    Map<PeerId, Transfer> times = new TreeMap<>();
    for (KnownWorker w : workers.all()) {
      LinkPlan link = workers.roster.link(w);
      if (w.live() && link != null) {
        // A worker that only follows the others' long rounds has a link that could carry float32.
        times.put(
            w.id(),
            w.link().follows()
                ? new Transfer(Float.SIZE, workers.roster.plan().fastestStep())
                : w.timings.codec.exchange(link));
      }
    }
    return new ExchangeTimes(workers.roster.plan().fastestStep(), times);
  }

  /** Measures the sender's speed and link by its push. */
  void measure(KnownWorker sender, PseudoGradient push, double at) {
    RoundReport report = push.report();
    sender.timings.pushed(report, sender.round().share(), at);
    if (sender.training() || sender.activity() == Voided.OVERTAKEN) {
      sender.timings.measureLink(
          sender.round(), report, push.delta(), push.outline() == null ? null : model.outlined());
    }
  }

  public ServerPlan plan() {
    return plan;
  }

  public long stepsDone() {
    return coordinator.stepsDone();
  }

  /** Stops assigning steps. A subserver calls this when its own server has no work for it. */
  public void endWork() {
    coordinator.end();
  }

  /** Assigns steps without a limit, also after {@link #endWork}. */
  public void resumeWork() {
    if (!coordinator.available()) {
      budget(Long.MAX_VALUE);
      finished = false;
    }
  }

  /** Call this after overwriting the parameters, so that workers get the new ones. */
  public void parametersChanged() {
    model.dropCopies();
  }

  public void wake(double at, Effects effects) {
    pacing.offerSteps(at, effects);
  }
}
