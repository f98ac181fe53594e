package org.estafette.algorithm.server;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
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
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.LongRoundMomentum;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.server.parameters.ParameterSnapshots;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Common part of the asynchronous and the synchronous server: membership, assignments, refused
 * pushes, and the saved state.
 */
abstract class AbstractServer implements Server {
  /** If workers share their steps, the round numbers of successive servers are this far apart. */
  private static final long ROUNDS_PER_SERVER = 1_000_000;

  final ServerPlan plan;
  final SharedModel model;
  final KnownWorkers workers;
  final StepBudget budget;
  final RoundScheduler scheduler;
  final AdmissionGuard guard;
  final WeighedWorkers scheduled;
  final CommonRound common;
  private final StepSharing sharing;

  /** The outer optimizer, if a round takes several exchanges. */
  final @Nullable PhasedOuter phased;

  long generation;
  long version;
  long tokens;
  boolean finished;
  private long sent;

  /**
   * @param model makes the shared model for this server's workers
   */
  AbstractServer(
      ServerPlan plan,
      Policies<?> policies,
      Function<WeighedWorkers, SharedModel> model,
      @Nullable PhasedOuter phased) {
    this.plan = plan;
    this.workers = policies.workers();
    this.budget = policies.budget();
    this.sharing = policies.sharing();
    this.scheduled = new WeighedWorkers(workers, budget, policies.weighting());
    this.common = new CommonRound(workers.roster, sharing.slowWorkers, plan.grace().share());
    this.model = model.apply(scheduled);
    this.phased = phased;
    this.scheduler = new RoundScheduler(plan, policies, scheduled, this.model, common);
    this.guard =
        new AdmissionGuard(
            plan,
            this.model,
            workers,
            budget,
            policies.honestPushes(plan, this.model.parameters().length()),
            Policies.leastEncodedRate(plan));
  }

  @Override
  public final void on(Event event, Effects effects) {
    switch (event) {
      case Event.Started e -> started(e.view().generation(), effects);
      case Event.PeersChanged e -> {
        removeUnreachable(e.view(), effects);
        onWorkersChanged(e.at(), effects);
      }
      case Event.Received e -> received(e.message(), e.at(), effects);
      case Event.Rejected e -> rejected(e, effects);
      case Event.TimerFired e -> onTimer(e.timer(), e.at(), effects);
      case Event.RoundTrained e -> e.delta().close();
      case Event.RoundDropped e -> {}
    }
    afterEvent(event.at(), effects);
    reviewHeldBack(event.at(), effects);
  }

  /** Assigns the steps again that workers hold back and will not send. */
  final void reviewHeldBack(double at, Effects effects) {
    List<KnownWorker> stranded =
        atRest() ? budget.holders().stream().filter(this::willNotSend).toList() : List.of();
    stranded.forEach(worker -> withdraw(worker, effects));
    if (!stranded.isEmpty()) {
      onWorkersChanged(at, effects);
      afterEvent(at, effects);
      reviewHeldBack(at, effects);
    }
  }

  private boolean willNotSend(KnownWorker worker) {
    return worker.heldBack.isLost()
        || (worker.waiting() && !worker.heldBack.travels() && budget.inLastRounds());
  }

  final void withdraw(KnownWorker worker, Effects effects) {
    if (!worker.heldBack.isEmpty()) {
      Decision.Withdrawn steps = budget.withdraw(worker);
      tokens -= steps.tokens();
      effects.decided(steps);
    }
  }

  /** Called when an event has been handled. */
  void afterEvent(double at, Effects effects) {}

  private void received(Message message, double at, Effects effects) {
    switch (message) {
      case Pull pull -> pulled(pull, at, effects);
      case PseudoGradient push -> onPushes(List.of(push), at, effects);
      case MergedPush merged -> onPushes(merged.members(), at, effects);
      case KeyMessage keys -> {} // Only for secure aggregation.
      case Update other -> other.discard();
    }
  }

  private void rejected(Event.Rejected e, Effects effects) {
    Outcome.Refused why = new Outcome.Refused(e.reason(), "refused by the mailbox");
    effects.decided(new Decision.Refused(e.header(), why.reason(), why.detail()));
    if (guard.checkOrigin(e.header()) == null) {
      onRefused(e.header(), why, e.at(), effects);
    }
  }

  /** Handles the pull of a registered worker. */
  abstract void onPull(Pull pull, KnownWorker worker, double at, Effects effects);

  abstract void onPushes(List<PseudoGradient> pushes, double at, Effects effects);

  /** Handles the sender of a refused push, which still needs parameters and work. */
  abstract void onRefused(Header h, Outcome.Refused why, double at, Effects effects);

  abstract void onWorkersChanged(double at, Effects effects);

  abstract void onTimer(String timer, double at, Effects effects);

  /** Starts a new generation, which voids all rounds in progress; the workers will pull again. */
  private void started(long newGeneration, Effects effects) {
    model.start();
    if (newGeneration != generation) {
      for (KnownWorker w : workers.all()) {
        leave(w, effects);
      }
      abandonRounds(effects);
    }
    generation = newGeneration;
  }

  /** Abandons the rounds in progress. */
  abstract void abandonRounds(Effects effects);

  /** Removes the workers that can no longer be reached. */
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
    onPull(pull, worker, at, effects);
  }

  /** Makes the sender a live worker; the round of its former incarnation is lost. */
  final KnownWorker join(Header h, Effects effects) {
    KnownWorker worker = workers.find(h.sender());
    boolean joins =
        worker == null || worker.receipts.incarnation() != h.incarnation() || !worker.live();
    if (worker == null) {
      worker = workers.add(h.sender());
      worker.receipts.restart(h.incarnation());
    } else if (worker.receipts.incarnation() != h.incarnation()) {
      leave(worker, effects);
      worker.receipts.restart(h.incarnation());
      sharing.onRestart(worker);
    }
    if (guard.bindsRounds()) {
      // A worker may still be training a former server's round. If a round of other steps had its
      // number, the worker would push that work in its place.
      worker.skipRoundsTo((generation - 1) * ROUNDS_PER_SERVER);
    }
    worker.join();
    if (joins) {
      effects.decided(new Decision.Joined(h.sender(), h.incarnation()));
      joined(effects);
    }
    return worker;
  }

  /** Called after a worker has joined. */
  void joined(Effects effects) {}

  private void leave(KnownWorker worker, Effects effects) {
    int lost = budget.reclaim(worker);
    withdraw(worker, effects);
    worker.heldBack.restart();
    guard.left(worker);
    model.forget(worker.id());
    forget(worker, effects);
    if (worker.live()) {
      effects.decided(new Decision.Left(worker.id(), worker.receipts.incarnation(), lost));
    }
    worker.leave();
  }

  /** Called after a worker has left: no push is expected from it and no answer is due. */
  abstract void forget(KnownWorker worker, Effects effects);

  /** Discards a push, and records why. */
  final void refuse(
      PseudoGradient push, Outcome.Refused why, AdmissionGuard.Checked checked, Effects effects) {
    Header h = push.header();
    push.discard();
    effects.decided(new Decision.Refused(h, why.reason(), why.detail()));
    guard.refused(h, why, checked, effects);
  }

  /**
   * Sends a worker the parameters and its current or next round. If there is none, it waits.
   *
   * @param answers sequence number of the message that this answers
   */
  final void answer(KnownWorker worker, long answers, Outcome outcome, double at, Effects effects) {
    Assignment assignment =
        worker.training() ? scheduler.reassign(worker, at) : scheduler.next(worker, at);
    answer(worker, answers, outcome, assignment, effects);
  }

  /** Sends a worker the parameters and that round; null for none. */
  final void answer(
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
      assignment = budget.forWorker(worker, assignment);
      assignment = phased == null ? assignment : assignment.atStage(phased.phase());
      effects.decided(new Decision.Assigned(worker.id(), assignment, version));
      if (worker.standing.quarantined()) {
        budget.voidRound(worker, Voided.ON_PROBATION);
      }
    }
    Lease parameters = model.read(worker.id(), worker.shard(), version, effects);
    effects.send(worker.id(), new GlobalModel(header, parameters, answers, outcome, assignment));
  }

  /** Ends the run if its budget is used up. */
  final void finish(Effects effects) {
    if (!finished && budget.completed()) {
      finished = true;
      effects.decided(new Decision.Finished(version, budget.done(), tokens));
    }
  }

  @Override
  public final FlatVector parameters() {
    return model.parameters();
  }

  @Override
  public final void shareParameters() {
    model.shareParameters();
  }

  @Override
  public final @Nullable Lease lend(FlatVector vector) {
    return model.lend(vector);
  }

  @Override
  public final boolean sameParameters(int shard, int other) {
    return model.sameParameters(shard, other);
  }

  @Override
  public final long version() {
    return version;
  }

  @Override
  public final long counter() {
    return model.counter(version);
  }

  @Override
  public final boolean finished() {
    return finished;
  }

  @Override
  public final void budget(long localSteps) {
    budget.resize(localSteps);
    // Workers that join from now on have a schedule of another length.
    scheduler.forgetRates();
    guard.forgetRates();
  }

  @Override
  public final boolean quarantine(PeerId worker, Refusal reason, String detail, Effects effects) {
    return guard.quarantine(worker, reason, detail, effects);
  }

  @Override
  public final Release release(PeerId worker, String by, Effects effects) {
    return guard.release(worker, by, effects);
  }

  @Override
  public void close() {
    model.close();
  }

  /** The state to save, including answers held until the grace window ends. */
  final ServerState state(List<ServerState.HeldAnswer> held, double windowEnds) {

    return new ServerState(
        ServerState.SCHEMA,
        generation,
        version,
        counter(),
        budget.done(),
        tokens,
        sent,
        finished,
        budget.progressToSave(),
        new SavedWorkers(workers).records(),
        held,
        windowEnds,
        model.vectors(),
        guard.state(),
        budget.openSteps(),
        model.state(),
        budget.samplesToSave(tokens));
  }

  @Override
  public void restore(ServerState saved) {
    SequencedMap<String, FlatVector> present = model.vectors();
    present.keySet().removeIf(ParameterSnapshots::isKept);
    check(saved, present);
    model.restore(saved);
    new SavedWorkers(workers).restore(saved, budget.batch);
    budget.restore(saved);
    guard.restore(saved.guard(), scheduler::rateBefore);

    generation = saved.generation();
    version = saved.version();
    tokens = saved.tokens();
    sent = saved.sent();
    finished = saved.finished();
  }

  /** Momentum returns within a few rounds, so only a simulation saves it. */
  @Override
  public final ServerState exactState() {
    ServerState state = state();
    LongRoundMomentum momentum = scheduled.weighting().momentum();
    if (momentum == null) {
      return state;
    }
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>(state.vectors());
    momentum.addTo(vectors);
    return state.with(vectors);
  }

  /** What a simulation must save beyond the state; null for nothing. */
  abstract @Nullable ScheduleState schedule();

  final ScheduleState schedule(double longestRound, boolean watchesLateRounds) {
    return new ScheduleState(
        sharing.slowWorkers.reviewedAt(),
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
    sharing.slowWorkers.restore(state);
    new SavedWorkers(workers).restoreDetails(state.workers());
    budget.restoreExactly(state.steps());
    if (state.weights() != null) {
      scheduled.weighting().restore(state.weights(), scheduled);
    }
    workers.roster.restore(Objects.requireNonNullElse(state.plan(), RoundPlan.NONE));
    common.restore(state, workers);
  }

  @Override
  public final void ownData(PeerId worker, boolean own) {
    workers.ownData(worker, own);
    guard.forgetEvidence(worker); // It has just registered.
  }

  @Override
  public final void extraSteps(boolean extra) {
    workers.extraSteps(extra);
  }

  @Override
  public final void dividesSteps(PeerId worker, boolean divides) {
    workers.dividesSteps(worker, divides);
  }

  @Override
  public final void startedByCoordinator(PeerId worker) {
    workers.startedByCoordinator(worker);
  }

  @Override
  public final String whyUnused(PeerId worker) {
    KnownWorker known = workers.find(worker);
    return known == null ? "" : sharing.slowWorkers.whyUnused(known);
  }

  @Override
  public final ExchangeTimes exchangeTimes() {
    Map<PeerId, Transfer> times = new TreeMap<>();
    for (KnownWorker w : workers.all()) {
      LinkPlan link = workers.roster.link(w);
      if (w.live() && link != null) {
        times.put(w.id(), w.timings.codec.exchange(link));
      }
    }
    return new ExchangeTimes(workers.roster.plan().fastestStep(), times);
  }

  /** Learns the speeds of the sender's steps and link from a push. */
  final void measure(KnownWorker sender, PseudoGradient push, double at) {
    RoundReport report = push.report();
    sender.timings.pushed(report, sender.round().share(), at);
    if (sender.training() || sender.activity() == Voided.OVERTAKEN) {
      sender.timings.measureLink(
          sender.round(),
          report,
          EncodedVector.encoding(push.delta()),
          push.outline() == null ? null : model.outlined());
    }
  }

  private static FlatVector vector(ServerState saved, String name) {
    return Objects.requireNonNull(saved.vectors().get(name), name);
  }

  private static void check(ServerState saved, SequencedMap<String, FlatVector> present) {
    if (saved.schema() != ServerState.SCHEMA) {
      throw new IllegalArgumentException(
          "saved state has schema="
              + saved.schema()
              + " (expected "
              + ServerState.SCHEMA
              + "): it was written by another version of Estafette");
    }
    Set<String> names = new LinkedHashSet<>(saved.vectors().keySet());
    names.removeIf(name ->
        ParameterSnapshots.isKept(name)
            || LongRoundMomentum.owns(name)
            || MailboxVectors.owns(name));
    if (!names.equals(present.keySet())) {
      throw new IllegalArgumentException(
          "saved state contains "
              + names
              + " (expected "
              + present.keySet()
              + "): resume with the outer optimizer that the run began with");
    }
    present.forEach((name, here) -> {
      long length = vector(saved, name).length();
      if (length != here.length()) {
        throw new IllegalArgumentException(
            "saved "
                + name
                + " has length="
                + length
                + " (expected "
                + here.length()
                + "): resume with the model that the run began with");
      }
    });
  }
}
