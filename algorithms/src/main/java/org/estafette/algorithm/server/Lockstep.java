package org.estafette.algorithm.server;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * The pacing of a synchronous server: all workers begin their rounds together, from the same
 * version. A worker that joins, or whose push is refused, waits for the next round. The last steps
 * are assigned in the order of the slots, or evenly.
 *
 * <p>The steps of a push count when it arrives, so the push stays in the round even if its sender
 * dies. A worker that overlaps trains its next round while its push and the answer travel, so its
 * gradients are up to one round old.
 */
final class Lockstep extends Pacing {
  private static final String QUORUM = "quorum";
  private static final String SLOW_LINKS = "slow-links";

  private final RoundTerms terms;
  private final Aggregation aggregation;

  /**
   * The outer optimizer if it needs several exchanges, or phases, for one round; otherwise null.
   */
  private final @Nullable PhasedOuter phased;

  /** Outcome of each worker's latest message, sent with its next round. */
  private final Map<KnownWorker, Outcome> outcomes = new HashMap<>();

  private Set<KnownWorker> selected = Set.of();
  private Set<KnownWorker> pushed = new HashSet<>();

  /** The workers that pushed in the previous exchange. Only they can take part in later phases. */
  private Set<KnownWorker> phaseParticipants = new HashSet<>();

  /** The number of workers that have yet to be assigned the current round. */
  private int unserved;

  private boolean evenly;
  private boolean running;
  private boolean awaitingQuorum = true;
  private boolean startHeld;
  private boolean limitsWait;

  Lockstep(ParameterServer server, RoundTerms terms, @Nullable PhasedOuter phased) {
    super(server);
    this.terms = terms;
    this.aggregation = terms.aggregation();
    this.phased = phased;
    Require.argument(
        !server.plan.overlaps() || (phased == null && !aggregation.aggregatesEmptyRounds()),
        "overlapped rounds (expected none: this method chooses a round only when all have pushed)");
  }

  void splitEvenly() {
    evenly = true;
  }

  void holdStart(boolean hold) {
    startHeld = hold;
  }

  @Override
  void joined(Effects effects) {
    if (!running && !server.finished && !workers.any(KnownWorker::waiting)) {
      effects.setTimer(QUORUM, terms.quorumSeconds());
    }
  }

  @Override
  void onPull(Pull pull, KnownWorker worker, double at, Effects effects) {
    Header h = pull.header();
    worker.receipts.recordSeen(h);
    if (pull.diverged() && h.round() == worker.roundNumber() && worker.training()) {
      outcomes.put(worker, server.guard.diverged(h, effects));
      awaitNextRound(worker, at, effects);
    } else if (!answerAgain(worker, worker.receipts.welcome(), at, effects)) {
      outcomes.remove(worker);
      awaitNextRound(worker, at, effects);
    }
  }

  @Override
  void onRefused(Header h, Outcome.Refused why, double at, Effects effects) {
    KnownWorker known = workers.find(h.sender());
    if (known != null && known.live()) {
      Receipts receipts = known.receipts;
      if (why.reason() == Refusal.DUPLICATE) {
        // The answer is to the worker's newest message, not to an older copy.
        Outcome outcome =
            h.sequence() < receipts.lastSequence()
                ? receipts.lastOutcome()
                : receipts.outcomeOfRefusal(h, why, server.generation);
        answerAgain(known, outcome, at, effects);
        return;
      }
      if (!receipts.isNew(h) || h.generation() != server.generation) {
        return; // The worker has sent a newer message, which is answered instead.
      }
    }
    KnownWorker worker = server.join(h, effects);
    worker.receipts.recordSeen(h);
    outcomes.put(worker, worker.receipts.outcomeOfRefusal(h, why, server.generation));
    awaitNextRound(worker, at, effects);
  }

  /**
   * Sends a worker its round again because the answer was lost, and returns whether it did. After
   * the run's end, an answer without work stops the worker from asking.
   */
  private boolean answerAgain(KnownWorker worker, Outcome outcome, double at, Effects effects) {
    boolean due = server.finished || worker.training();
    if (due) {
      send(worker, outcome, at, effects);
    }
    return due;
  }

  /** Lets the round go on without the worker, which loses an overlapped round as well. */
  private void awaitNextRound(KnownWorker worker, double at, Effects effects) {
    budget.reclaim(worker);
    worker.startWaiting();
    offerSteps(at, effects);
  }

  @Override
  void refused(PseudoGradient push, Outcome.Refused why, double at) {
    KnownWorker sender = workers.find(push.header().sender());
    if (why.reason() == Refusal.ROUND_OVER && sender != null && sender.overtaken()) {
      server.measure(sender, push, at); // The round was a trial of its speed and link.
    }
  }

  @Override
  Outcome.@Nullable Refused tooLate(PseudoGradient push, KnownWorker sender, double at) {
    long base = push.header().version();
    if (sender.training() && base == server.version) {
      return null;
    }
    return new Outcome.Refused(
        server.finished ? Refusal.RUN_OVER : Refusal.ROUND_OVER,
        "base version=" + base + " (expected " + server.version + ")");
  }

  /** Weights depend on who else pushes, so {@link RoundWeights} gives them later. */
  @Override
  double weigh(PseudoGradient push, KnownWorker sender, double at) {
    return 1;
  }

  @Override
  boolean keep(PseudoGradient push, KnownWorker sender, Effects effects) {
    count(push, sender);
    if (!sender.holdsSteps()) {
      sender.startWaiting();
    }
    pushed.add(sender);
    if (pushed.size() == 1 && workers.any(this::hasUnknownLink)) {
      limitsWait = true;
      effects.setTimer(SLOW_LINKS, slowWorkers.patience(sender));
    }
    return true;
  }

  @Override
  void answer(KnownWorker worker, Header push, Outcome outcome, double at, Effects effects) {
    // A worker that has pulled in the meantime, such as a replacement, gets a welcome instead.
    if (worker.receipts.incarnation() == push.incarnation()
        && worker.receipts.lastSequence() == push.sequence()) {
      outcomes.put(worker, outcome);
    }
  }

  @Override
  void afterAnswers(double at, Effects effects) {
    offerSteps(at, effects);
  }

  @Override
  boolean goesOnAlone(KnownWorker worker, boolean justAnswered) {
    return false;
  }

  @Override
  void onWorkersChanged(double at, Effects effects) {
    offerSteps(at, effects);
  }

  @Override
  void forget(KnownWorker worker, Effects effects) {
    outcomes.remove(worker);
  }

  @Override
  void onTimer(String timer, double at, Effects effects) {
    if (timer.equals(QUORUM) && !running && !server.finished) {
      begin(at, effects);
    } else if (timer.equals(SLOW_LINKS) && !pushed.isEmpty()) {
      for (KnownWorker w : workers.all()) {
        if (hasUnknownLink(w)) {
          // The round goes on without this worker, whose push will only measure its link.
          budget.voidRound(w, Voided.OVERTAKEN);
        }
      }
    }
  }

  private void cancelLimit(Effects effects) {
    if (limitsWait) {
      limitsWait = false;
      effects.cancelTimer(SLOW_LINKS);
    }
  }

  /** Whether the round waits for a worker whose link may be too slow for the run. */
  private boolean hasUnknownLink(KnownWorker w) {
    return phased == null && w.training() && slowWorkers.hasUnknownLink(w);
  }

  @Override
  void abandonRounds(Effects effects) {
    pushed.clear();
    running = false;
    cancelLimit(effects);
    restartPhases();
    // All workers will pull soon; a round with only the first one would make the others wait.
    awaitingQuorum = true;
  }

  /** Begins the next round, if the one before is over and enough workers wait. */
  @Override
  void offerSteps(double at, Effects effects) {
    if (running) {
      if (server.mailbox.keepsAny() || workers.any(KnownWorker::training)) {
        return;
      }
      endRound(effects);
    }
    int needed = awaitingQuorum ? Math.max(1, terms.quorum()) : 1;
    boolean betweenLoops = coordinator.exhausted() && !budget.completed();
    if (startHeld || server.finished || betweenLoops || workers.all().size() < needed) {
      return;
    }
    if (workers.all().stream().filter(Lockstep::awaitsRound).count() >= needed) {
      begin(at, effects);
    }
  }

  private void endRound(Effects effects) {
    running = false;
    cancelLimit(effects);
    if (pushed.isEmpty() && aggregation.aggregatesEmptyRounds()) {
      // The mailbox never sees a round without pushes, but an aggregation may have to add noise.
      server.aggregate(List.of(), effects);
      effects.decided(new Decision.RoundClosed(server.version, 0, server.version));
    }
    phaseParticipants = pushed;
    pushed = new HashSet<>();
  }

  /** Begins a round of several exchanges anew, because its participants are gone. */
  private void restartPhases() {
    if (phased != null) {
      phased.restart();
      server.model.dropCopies();
    }
  }

  /** A worker that overlaps has begun its next round, and awaits only the new parameters. */
  private static boolean awaitsRound(KnownWorker w) {
    return w.waiting() || (w.holdsSteps() && !w.training());
  }

  /** Whether a worker can take part in the next exchange. */
  private boolean takesPart(KnownWorker w) {
    return awaitsRound(w)
        && (w.holdsSteps() || !isOnTrial(w))
        && (phased == null || phased.phase() == 0 || phaseParticipants.contains(w));
  }

  /** Whether the worker is or may be too slow, so that no round waits for it. */
  private boolean isOnTrial(KnownWorker w) {
    return w.participation.aside() || slowWorkers.isUntried(w);
  }

  private void begin(double at, Effects effects) {
    effects.cancelTimer(QUORUM);
    boolean ends = !aggregation.allows(server.version);
    if (ends) {
      coordinator.end();
    }
    if (phased != null && !workers.any(this::takesPart)) {
      restartPhases();
    }
    server.common.begin(at);
    slowWorkers.review(at);
    List<KnownWorker> candidates = workers.all().stream().filter(this::takesPart).toList();
    unserved = candidates.size();
    selected = new LinkedHashSet<>(candidates);
    selected.removeIf(w -> !ends && !aggregation.selects(server.version, w.id().slot()));
    if (evenly && coordinator.unassigned() < 2) {
      coordinator.end();
    }
    // A quarantined worker gets the round too, but on probation, so nobody waits for it.
    selected.forEach(w -> send(w, outcomeOf(w), at, effects));
    retrySlowWorkers(at, effects);
    running = workers.any(KnownWorker::training);
    awaitingQuorum &= !running;
    if (!running
        && selected.isEmpty()
        && aggregation.aggregatesEmptyRounds()
        && workers.any(KnownWorker::waiting)) {
      endRound(effects);
      begin(at, effects);
    } else if (!running) {
      server.finish(effects);
    }
  }

  /**
   * Gives slow workers a trial round, for which nobody waits, to see if they have become faster.
   */
  private void retrySlowWorkers(double at, Effects effects) {
    for (KnownWorker w : workers.all()) {
      if (w.waiting() && isOnTrial(w) && isEligible(w, at)) {
        send(w, outcomeOf(w), at, effects);
        if (w.training()) {
          budget.voidRound(w, Voided.OVERTAKEN);
        }
      }
    }
  }

  private Outcome outcomeOf(KnownWorker w) {
    Outcome outcome = outcomes.remove(w);
    return outcome == null ? w.receipts.welcome() : outcome;
  }

  private void send(KnownWorker worker, Outcome outcome, double at, Effects effects) {
    server.answer(worker, worker.receipts.lastSequence(), outcome, at, effects);
  }

  @Override
  boolean standsBack(KnownWorker worker) {
    return worker.standing.suspect() && !evenly && workers.anyTrusted(selected::contains);
  }

  @Override
  int grant(KnownWorker worker, Work wanted, double at) {
    int steps = super.grant(worker, wanted, at);
    int sharers = Math.max(1, unserved);
    unserved = sharers - 1;
    if (!evenly) {
      return steps;
    }
    long left = leftFor(worker);
    int even = (int) Math.min(steps, Math.ceilDiv(left, sharers));
    // A last single step could not be split between two workers, so it joins this round.
    return unserved == 0 && left - even == 1 ? even + 1 : even;
  }

  @Override
  int takers() {
    return unserved > 0 ? unserved : super.takers();
  }

  @Override
  double pace() {
    return workers.active.slowestSpeed();
  }

  @Override
  int untilExchange(int steps) {
    return phased == null ? steps : phased.steps(steps);
  }

  @Override
  Assignment inPhase(Assignment round) {
    return phased == null ? round : round.atPhase(phased.phase());
  }

  @Override
  @Nullable ScheduleState schedule() {
    return server.scheduled.weighting().state(server.scheduled) == null
        ? null
        : server.schedule(0, false);
  }

  @Override
  void restore(ServerState saved) {
    workers.all().stream().filter(KnownWorker::training).forEach(phaseParticipants::add);
    running = workers.any(KnownWorker::training);
    aggregation.allows(server.version); // It may need to know the current round.
    awaitingQuorum = server.version == 0 && !running;
  }
}
