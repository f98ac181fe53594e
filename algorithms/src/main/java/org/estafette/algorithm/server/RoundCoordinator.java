package org.estafette.algorithm.server;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.Mean;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Synchronous rounds, the baseline: DiLoCo (arXiv 2311.08105, Algorithm 1), or FedAvg if the outer
 * rule is SGD with rate 1. A round ends when every live participant has pushed; the mean over the
 * pushes that arrived makes one outer step.
 *
 * <p>A worker that overlaps is given each round together with the one before. It takes its steps
 * while its push and the answer travel, so its gradients are up to one round old.
 */
public final class RoundCoordinator extends AbstractServer {
  private static final String QUORUM = "quorum";
  private static final String SLOW_LINKS = "slow-links";

  /** How a round's pushes are weighted. */
  public enum Averaging {
    /** Equally, as in DiLoCo. */
    UNIFORM,
    /** By the tokens that counted, as FedAvg weights by samples. */
    TOKENS,
    /** By those tokens times those of a step, as in Decoupled DiLoCo (arXiv 2604.21428). */
    QUALITY;

    /** A push's weight, relative to the others of its round. */
    public double weight(RoundReport report) {
      return switch (this) {
        case UNIFORM -> 1;
        case TOKENS -> report.counted();
        case QUALITY -> (double) report.counted() * report.counted() / report.steps();
      };
    }
  }

  private final RoundWeights roundWeights;
  private final Aggregation aggregation;
  private final SyncSharing sharing;
  private final int quorum;
  private final double quorumTimeout;

  /** Participants of the open round that have not pushed yet. */
  private final Set<PeerId> expected = new HashSet<>();

  private final TreeMap<PeerId, PseudoGradient> arrived = new TreeMap<>();

  /** Outcome of each worker's latest message, sent with its next round. */
  private final Map<PeerId, Outcome> outcomes = new HashMap<>();

  /** Workers that answered the latest exchange: only they can take part in later phases. */
  private final TreeSet<PeerId> phaseParticipants = new TreeSet<>();

  private boolean running;
  private boolean awaitingQuorum = true;
  private boolean held;

  /** Whether the timer {@link #SLOW_LINKS} is set. */
  private boolean limitsWait;

  /** A coordinator that averages the pushes. */
  public RoundCoordinator(
      ServerPlan plan,
      FlatVector parameters,
      OuterOptimizer outer,
      Averaging averaging,
      int workers,
      double quorumTimeout) {
    this(plan, parameters, outer, averaging, new Mean(), workers, quorumTimeout);
  }

  /**
   * A coordinator for these parameters.
   *
   * @param averaging how pushes are weighted, for aggregation rules that use weights
   * @param aggregation combines a round's pushes into one
   * @param workers number of participants that the first round waits for
   * @param quorumTimeout timeout in seconds after which the first round starts with the workers
   *     present
   */
  public RoundCoordinator(
      ServerPlan plan,
      FlatVector parameters,
      OuterOptimizer outer,
      Averaging averaging,
      Aggregation aggregation,
      int workers,
      double quorumTimeout) {
    this(
        plan,
        Policies.synchronous(plan, phasesOf(outer)),
        scheduled -> WholeModel.synchronous(plan, scheduled, parameters, outer, aggregation),
        phasesOf(outer),
        averaging,
        aggregation,
        workers,
        quorumTimeout);
  }

  /**
   * A coordinator for any shared model.
   *
   * @param model the coordinator owns it from now on
   */
  public RoundCoordinator(
      ServerPlan plan, SharedModel model, Averaging averaging, int workers, double quorumTimeout) {
    this(
        plan,
        Policies.synchronous(plan, null),
        scheduled -> model,
        null,
        averaging,
        new Mean(),
        workers,
        quorumTimeout);
  }

  private RoundCoordinator(
      ServerPlan plan,
      Policies<SyncSharing> policies,
      Function<WeighedWorkers, SharedModel> model,
      @Nullable PhasedOuter phased,
      Averaging averaging,
      Aggregation aggregation,
      int quorum,
      double quorumTimeout) {
    super(plan, policies, model, phased);
    if (plan.overlaps() && (phased != null || aggregation.aggregatesEmptyRounds())) {
      throw new IllegalArgumentException(
          "overlapped rounds (expected none: this method chooses a round only when all have"
              + " pushed)");
    }
    this.sharing = policies.sharing();
    this.roundWeights = new PlannedRoundWeights(plan, scheduled, averaging, guard::trust);
    this.aggregation = aggregation;
    this.quorum = quorum;
    this.quorumTimeout = quorumTimeout;
  }

  private static @Nullable PhasedOuter phasesOf(OuterOptimizer outer) {
    return outer instanceof PhasedOuter several ? several : null;
  }

  @Override
  void onTimer(String timer, double at, Effects effects) {
    if (timer.equals(QUORUM) && !running && !finished) {
      begin(at, effects);
    } else if (timer.equals(SLOW_LINKS) && running && !arrived.isEmpty()) {
      for (KnownWorker w : workers.all()) {
        if (hasUnknownLink(w)) {
          // Its push will show the speed of its link, and it is on trial until then.
          budget.voidRound(w, Voided.OVERTAKEN);
          expected.remove(w.id());
        }
      }
      advance(at, effects);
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
    return phased == null && w.training() && sharing.slowWorkers.hasUnknownLink(w);
  }

  @Override
  void onWorkersChanged(double at, Effects effects) {
    advance(at, effects);
  }

  @Override
  void abandonRounds(Effects effects) {
    expected.clear();
    arrived.values().forEach(PseudoGradient::discard);
    arrived.clear();
    running = false;
    cancelLimit(effects);
    restartPhases();
    // All workers will pull soon; a round with only the first one would make the others wait.
    awaitingQuorum = true;
  }

  @Override
  void onPull(Pull pull, KnownWorker worker, double at, Effects effects) {
    Header h = pull.header();
    worker.receipts.recordSeen(h);
    if (pull.diverged() && h.round() == worker.roundNumber() && expected.remove(worker.id())) {
      // The round continues without this worker; it learns the outcome with the next one.
      Outcome.Refused why = guard.diverged(h, effects);
      budget.reclaim(worker);
      outcomes.put(worker.id(), why);
      worker.startWaiting();
      advance(at, effects);
      return;
    }
    if (finished || (running && expected.contains(worker.id()))) {
      // Its answer was lost: send the same round again. After the run's end this has no work, but
      // stops the worker from asking.
      send(worker, at, effects, worker.receipts.welcome());
      return;
    }
    outcomes.remove(worker.id());
    budget.reclaim(worker); // A worker that asks anew is not on its overlapped round.
    worker.startWaiting();
    advance(at, effects);
  }

  @Override
  void joined(Effects effects) {
    if (!running && !finished && !workers.any(KnownWorker::waiting)) {
      effects.setTimer(QUORUM, quorumTimeout);
    }
  }

  @Override
  void onPushes(List<PseudoGradient> pushes, double at, Effects effects) {
    pushes.forEach(push -> pushed(push, at, effects));
  }

  private void pushed(PseudoGradient push, double at, Effects effects) {
    Header h = push.header();
    AdmissionGuard.Checked checked = guard.push(push, generation, version);
    Outcome.Refused why = checked.refusal();
    if (why == null && (!running || h.version() != version || !expected.contains(h.sender()))) {
      why =
          new Outcome.Refused(
              finished ? Refusal.RUN_OVER : Refusal.ROUND_OVER,
              "base version=" + h.version() + " (expected " + version + ")");
    }
    if (why != null) {
      refuse(push, why, checked, effects);
      KnownWorker worker = workers.find(h.sender());
      if (why.reason() == Refusal.ROUND_OVER
          && worker != null
          && worker.activity() == Voided.OVERTAKEN) {
        measure(worker, push, at);
      }
      if (why.reason() == Refusal.DUPLICATE && worker != null && worker.live()) {
        // The answer is to the worker's newest message, not to this older copy.
        boolean older = h.sequence() < worker.receipts.lastSequence();
        askedAgain(
            worker,
            older
                ? worker.receipts.lastOutcome()
                : worker.receipts.outcomeOfRefusal(h, why, generation),
            at,
            effects);
      } else if (why.reason() != Refusal.WRONG_RUN && why.reason() != Refusal.OLD_INCARNATION) {
        onRefused(h, why, at, effects);
      }
      return;
    }
    KnownWorker worker = scheduled.sender(push);
    guard.recordAndWeigh(push, checked, worker, effects);
    worker.receipts.recordSeen(h);
    scheduled.weighting().accepted(push, worker, scheduled);
    measure(worker, push, at);
    tokens += budget.complete(worker, push);
    if (!worker.holdsSteps()) {
      worker.startWaiting();
    }

    expected.remove(worker.id());
    arrived.put(worker.id(), push);
    if (arrived.size() == 1 && workers.any(this::hasUnknownLink)) {
      limitsWait = true;
      effects.setTimer(SLOW_LINKS, sharing.slowWorkers.patience(worker));
    }
    advance(at, effects);
  }

  /** Removes the sender of a refused push from this round; it joins the next one. */
  @Override
  void onRefused(Header h, Outcome.Refused why, double at, Effects effects) {
    KnownWorker worker = workers.find(h.sender());
    boolean late = worker != null && worker.live() && !worker.receipts.isNew(h);
    if (late || (worker != null && worker.live() && h.generation() != generation)) {
      return; // The worker has sent a newer message, which is answered instead.
    }
    worker = join(h, effects);
    worker.receipts.recordSeen(h);
    budget.reclaim(worker);
    outcomes.put(worker.id(), worker.receipts.outcomeOfRefusal(h, why, generation));
    worker.startWaiting();
    expected.remove(worker.id());
    advance(at, effects);
  }

  /** Answers a repeated push if its round is over, which means that the answer was lost. */
  private void askedAgain(KnownWorker worker, Outcome why, double at, Effects effects) {
    if (finished || (running && expected.contains(worker.id()))) {
      // After the run's end this has no work, but stops the worker from asking.
      send(worker, at, effects, why);
    }
  }

  @Override
  void forget(KnownWorker worker, Effects effects) {
    outcomes.remove(worker.id());
    expected.remove(worker.id());
  }

  /** Ends the round if all pushes have arrived, and starts the next one if possible. */
  private void advance(double at, Effects effects) {
    if (running && expected.isEmpty()) {
      close(effects);
    }
    int needed = awaitingQuorum ? Math.max(1, quorum) : 1;
    boolean betweenLoops = budget.exhausted() && !budget.completed();
    if (held || running || finished || betweenLoops || workers.all().size() < needed) {
      return;
    }
    if (workers.all().stream().filter(RoundCoordinator::awaitsRound).count() >= needed) {
      begin(at, effects);
    }
  }

  /**
   * Splits the last steps of the budget so that no worker trains a round alone while others are
   * live, as secure aggregation requires.
   */
  public void requireSeveralWorkers() {
    sharing.splitEvenly();
  }

  /**
   * Keeps a synchronous server from beginning a round while further workers are awaited, or lets
   * it; other servers have no common rounds. Send {@code PeersChanged} after letting it.
   */
  public static void holdStart(Server server, boolean hold) {
    if (ForwardingServer.innermost(server) instanceof RoundCoordinator rounds) {
      rounds.held = hold;
    }
  }

  /** Aborts a multi-exchange round that cannot continue. */
  private void restartPhases() {
    if (phased != null) {
      phased.restart();
      model.dropCopies();
    }
  }

  /** A worker that overlaps has begun its next round already, and needs only its base. */
  private static boolean awaitsRound(KnownWorker w) {
    return w.waiting() || (w.holdsSteps() && !w.training());
  }

  /** Whether a worker can take part in the next exchange. */
  private boolean takesPart(KnownWorker w) {
    return awaitsRound(w)
        && (w.holdsSteps() || !isOnTrial(w))
        && (phased == null || phased.phase() == 0 || phaseParticipants.contains(w.id()));
  }

  /** Nobody waits for a worker that is too slow, or that may be. */
  private boolean isOnTrial(KnownWorker w) {
    return w.participation.aside() || sharing.slowWorkers.isUntried(w);
  }

  private void begin(double at, Effects effects) {
    effects.cancelTimer(QUORUM);
    expected.clear();
    boolean ends = !aggregation.allows(version);
    if (ends) {
      budget.end();
    }
    if (phased != null && !workers.any(this::takesPart)) {
      restartPhases();
    }
    common.begin(at);
    sharing.slowWorkers.review(at);
    int candidates = (int) workers.all().stream().filter(this::takesPart).count();
    Set<KnownWorker> selected = new LinkedHashSet<>();
    for (KnownWorker w : workers.all()) {
      if (takesPart(w) && (ends || aggregation.selects(version, w.id().slot()))) {
        selected.add(w);
      }
    }
    sharing.openRound(candidates, selected);
    for (KnownWorker w : selected) {
      send(w, at, effects, outcomeOf(w));
      // A quarantined worker gets the round too, but on probation, so nobody waits for it.
      if (w.training()) {
        expected.add(w.id());
      }
    }
    retrySlowWorkers(at, effects);
    running = !expected.isEmpty();
    awaitingQuorum &= !running;
    if (!running
        && selected.isEmpty()
        && aggregation.aggregatesEmptyRounds()
        && workers.any(KnownWorker::waiting)) {
      close(effects);
      begin(at, effects);
    } else if (!running) {
      finish(effects);
    }
  }

  /** Now and then, a step for which nobody waits shows whether a worker has become faster. */
  private void retrySlowWorkers(double at, Effects effects) {
    for (KnownWorker w : workers.all()) {
      if (w.waiting() && isOnTrial(w) && sharing.isEligible(w, at)) {
        send(w, at, effects, outcomeOf(w));
        if (w.training()) {
          budget.voidRound(w, Voided.OVERTAKEN);
        }
      }
    }
  }

  private Outcome outcomeOf(KnownWorker w) {
    Outcome outcome = outcomes.remove(w.id());
    return outcome == null ? w.receipts.welcome() : outcome;
  }

  private void send(KnownWorker worker, double at, Effects effects, Outcome outcome) {
    answer(worker, worker.receipts.lastSequence(), outcome, at, effects);
  }

  /** Aggregates the pushes in order of their slots and takes the outer step. */
  private void close(Effects effects) {
    int n = arrived.size();
    running = false;
    cancelLimit(effects);
    if (phased != null) {
      phaseParticipants.clear();
      phaseParticipants.addAll(arrived.keySet());
    }
    if (n == 0 && !aggregation.aggregatesEmptyRounds()) {
      return;
    }
    List<PseudoGradient> pushes = List.copyOf(arrived.values());
    double[] weights = model.step(pushes, roundWeights, scheduled, effects);
    version++;
    int j = 0;
    for (PseudoGradient push : arrived.values()) {
      Header h = push.header();
      KnownWorker worker = workers.find(h.sender());
      if (worker != null) {
        worker.receipts.recordApplied(h);
        // A worker that has pulled in the meantime, such as a replacement, gets a welcome instead.
        if (worker.receipts.incarnation() == h.incarnation()
            && worker.receipts.lastSequence() == h.sequence()) {
          outcomes.put(h.sender(), new Outcome.Applied(version, 0, weights[j]));
        }
      }
      effects.decided(
          new Decision.Applied(push.header(), push.report(), 0, weights[j++], version, n > 1));
      push.discard();
    }
    arrived.clear();
    effects.decided(new Decision.RoundClosed(version, n, version));
  }

  @Override
  public void close() {
    super.close();
    arrived.values().forEach(PseudoGradient::discard);
    arrived.clear();
  }

  @Override
  public ServerState state() {
    return state(List.of(), Double.NaN);
  }

  @Override
  @Nullable ScheduleState schedule() {
    return scheduled.weighting().state(scheduled) == null ? null : schedule(0, false);
  }

  @Override
  public boolean atRest() {
    return arrived.isEmpty();
  }

  @Override
  public void restore(ServerState state) {
    super.restore(state);
    expected.clear();
    for (KnownWorker w : workers.all()) {
      if (w.training()) {
        expected.add(w.id());
        phaseParticipants.add(w.id());
      }
    }
    running = !expected.isEmpty();
    aggregation.allows(version); // It may need to know the current round.
    awaitingQuorum = version == 0 && !running;
  }
}
