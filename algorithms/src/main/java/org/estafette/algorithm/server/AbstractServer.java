package org.estafette.algorithm.server;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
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
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.outer.PhasedOuter;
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
  final KnownWorkers knownWorkers = new KnownWorkers();
  final RoundScheduler scheduler;
  final AdmissionGuard guard;
  final WeighedWorkers crew;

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
      ServerPlan plan, Function<KnownWorkers, SharedModel> model, @Nullable PhasedOuter phased) {
    this.plan = plan;
    this.model = model.apply(knownWorkers);
    this.phased = phased;
    this.crew = new WeighedWorkers(plan, knownWorkers);
    this.scheduler = new RoundScheduler(plan, crew, this.model);
    this.guard = new AdmissionGuard(plan, this.model, knownWorkers, bindsRounds());
  }

  /** Whether it matters which round a push comes from: for its steps, or for the model. */
  private boolean bindsRounds() {
    return plan.sharesSteps() || model.needsRound();
  }

  @Override
  public final void on(Event event, Effects effects) {
    switch (event) {
      case Event.Started e -> started(e.view().generation(), effects);
      case Event.PeersChanged e -> {
        removeUnreachable(e.view(), effects);
        onMembersChanged(e.at(), effects);
      }
      case Event.Received e -> received(e.message(), e.at(), effects);
      case Event.Rejected e -> rejected(e, effects);
      case Event.TimerFired e -> onTimer(e.timer(), e.at(), effects);
      case Event.RoundTrained e -> e.delta().close();
      case Event.RoundDropped e -> {}
    }
  }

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
    if (guard.checkOrigin(e.header(), knownWorkers.find(e.header().sender())) == null) {
      onRefused(e.header(), why, e.at(), effects);
    }
  }

  /** Handles the pull of a registered worker. */
  abstract void onPull(Pull pull, KnownWorkers.Member member, double at, Effects effects);

  abstract void onPushes(List<PseudoGradient> members, double at, Effects effects);

  /** Handles the sender of a refused push, which still needs parameters and work. */
  abstract void onRefused(Header h, Outcome.Refused why, double at, Effects effects);

  abstract void onMembersChanged(double at, Effects effects);

  abstract void onTimer(String timer, double at, Effects effects);

  /** Starts a new generation, which voids all rounds in progress; the workers will pull again. */
  private void started(long newGeneration, Effects effects) {
    model.start();
    if (newGeneration != generation) {
      for (KnownWorkers.Member m : knownWorkers.all()) {
        leave(m, effects);
      }
      abandonRounds(effects);
    }
    generation = newGeneration;
  }

  /** Abandons the rounds in progress. */
  abstract void abandonRounds(Effects effects);

  /** Removes the workers that can no longer be reached. */
  private void removeUnreachable(View view, Effects effects) {
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (m.live() && !view.live().contains(m.id)) {
        leave(m, effects);
      }
    }
  }

  private void pulled(Pull pull, double at, Effects effects) {
    Header h = pull.header();
    Outcome.Refused origin = guard.checkOrigin(h, knownWorkers.find(h.sender()));
    if (origin != null) {
      effects.decided(new Decision.Refused(h, origin.reason(), origin.detail()));
      return;
    }
    KnownWorkers.Member member = join(h, effects);
    if (Double.isNaN(member.secondsPerStep())) {
      knownWorkers.measured(member, pull.secondsPerStep());
    }
    member.begins = !pull.codecs().isEmpty();
    onPull(pull, member, at, effects);
  }

  /** Makes the sender a live member; the round of its former incarnation is lost. */
  final KnownWorkers.Member join(Header h, Effects effects) {
    KnownWorkers.Member member = knownWorkers.find(h.sender());
    boolean joins = member == null || member.incarnation != h.incarnation() || !member.live();
    if (member == null) {
      member = knownWorkers.add(h.sender());
    } else if (member.incarnation != h.incarnation()) {
      leave(member, effects);
      member.lastSequence = 0;
      if (scheduler.finishTogether()) {
        scheduler.slowWorkers.startsAnew(member);
      }
    }
    if (bindsRounds()) {
      // A worker may still be training a former server's round. If a round of other steps had its
      // number, the worker would push that work in its place.
      member.round = Math.max(member.round, (generation - 1) * ROUNDS_PER_SERVER);
    }
    member.incarnation = h.incarnation();
    knownWorkers.live(member, true);
    if (joins) {
      effects.decided(new Decision.Joined(h.sender(), h.incarnation()));
      joined(effects);
    }
    return member;
  }

  /**
   * Records a round's exchange time, excluding its local steps. If answers are encoded, the first
   * round is skipped: it starts with whole parameters and is not representative.
   */
  static void recordOverhead(KnownWorkers.Member member, double seconds) {
    if (!member.begins) {
      member.overhead = seconds;
    }
    member.begins = false;
  }

  /** Called after a worker has joined. */
  void joined(Effects effects) {}

  private void leave(KnownWorkers.Member member, Effects effects) {
    int lost = scheduler.reclaim(member);
    guard.left(member);
    model.forget(member.id);
    member.waiting = false;
    forget(member);
    if (member.live()) {
      effects.decided(new Decision.Left(member.id, member.incarnation, lost));
    }
    knownWorkers.live(member, false);
  }

  /** Called after a worker has left: no push is expected from it and no answer is due. */
  abstract void forget(KnownWorkers.Member member);

  /**
   * Refuses a push.
   *
   * @param refused the reason; null if the sender is unknown
   */
  final Outcome.Refused refuse(
      PseudoGradient push, Outcome.@Nullable Refused refused, Effects effects) {
    Header h = push.header();
    Outcome.Refused why =
        refused != null
            ? refused
            : new Outcome.Refused(Refusal.UNKNOWN_WORKER, h.sender().toString());
    push.discard();
    effects.decided(new Decision.Refused(h, why.reason(), why.detail()));
    guard.refused(h, why, effects);
    return why;
  }

  /**
   * Sends a worker the parameters and its current or next round.
   *
   * @param answers sequence number of the message that this answers
   * @return whether there was a round to assign
   */
  final boolean answer(
      KnownWorkers.Member member, long answers, Outcome outcome, double at, Effects effects) {
    Assignment assignment =
        member.busySteps > 0 ? scheduler.reassign(member, at) : scheduler.next(member, at);
    answer(member, answers, outcome, assignment, effects);
    return assignment != null;
  }

  /** Sends a worker the parameters and that round; null for none. */
  final void answer(
      KnownWorkers.Member member,
      long answers,
      Outcome outcome,
      @Nullable Assignment round,
      Effects effects) {
    Assignment assignment = round;
    member.waiting = assignment == null;
    Header header =
        new Header(plan.run(), PeerId.SERVER, 0, ++sent, generation, version, member.round);
    if (assignment != null) {
      assignment = phased == null ? assignment : assignment.atStage(phased.phase());
      effects.decided(new Decision.Assigned(member.id, assignment, version));
      scheduler.flagQuarantinedRound(member);
    }
    Lease parameters = model.read(member.id, member.busyShard, version, effects);
    effects.send(member.id, new GlobalModel(header, parameters, answers, outcome, assignment));
  }

  /** Ends the run if its budget is used up. */
  final void finish(Effects effects) {
    if (!finished && scheduler.exhausted()) {
      finished = true;
      effects.decided(new Decision.Finished(version, scheduler.localSteps(), tokens));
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
    scheduler.budget(localSteps);
    guard.forgetRates();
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
        scheduler.localSteps(),
        tokens,
        sent,
        finished,
        scheduler.shardProgress(),
        knownWorkers.records(),
        held,
        windowEnds,
        model.vectors(),
        guard.state(),
        scheduler.openSteps(),
        model.state());
  }

  @Override
  public void restore(ServerState saved) {
    SequencedMap<String, FlatVector> present = model.vectors();
    present.keySet().removeIf(ParameterSnapshots::isKept);
    check(saved, present);
    model.restore(saved);
    scheduler.restore(saved.localSteps(), saved.shardProgress(), saved.workers());
    knownWorkers.restore(saved.workers());
    scheduler.restoreOpenSteps(saved.open());
    guard.restore(saved.guard(), scheduler::rateBefore);

    generation = saved.generation();
    version = saved.version();
    tokens = saved.tokens();
    sent = saved.sent();
    finished = saved.finished();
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
    names.removeIf(ParameterSnapshots::isKept);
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
