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
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Synchronous rounds, the baseline: DiLoCo (arXiv 2311.08105, Algorithm 1), or FedAvg if the outer
 * rule is SGD with rate 1. A round ends when every live participant has pushed; the mean over the
 * pushes that arrived makes one outer step.
 */
public final class RoundCoordinator extends AbstractServer {
  private static final String QUORUM = "quorum";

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
  private final int workers;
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
        known -> WholeModel.synchronous(plan, known, parameters, outer, aggregation),
        outer instanceof PhasedOuter several ? several : null,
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
    this(plan, known -> model, null, averaging, new Mean(), workers, quorumTimeout);
  }

  private RoundCoordinator(
      ServerPlan plan,
      Function<KnownWorkers, SharedModel> model,
      @Nullable PhasedOuter phased,
      Averaging averaging,
      Aggregation aggregation,
      int workers,
      double quorumTimeout) {
    super(plan, model, phased);
    if (plan.overlaps()) {
      throw new IllegalArgumentException(
          "overlapped rounds (expected none: a synchronous round begins when all have"
              + " pushed)");
    }
    scheduler.synchronous = true;

    if (phased != null) {
      scheduler.phaseSteps = phased::steps;
    }
    this.roundWeights = new PlannedRoundWeights(plan, averaging);
    this.aggregation = aggregation;
    this.workers = workers;
    this.quorumTimeout = quorumTimeout;
  }

  @Override
  void onTimer(String timer, double at, Effects effects) {
    if (timer.equals(QUORUM) && !running && !finished) {
      begin(at, effects);
    }
  }

  @Override
  void onMembersChanged(double at, Effects effects) {
    advance(at, effects);
  }

  @Override
  void abandonRounds(Effects effects) {
    expected.clear();
    arrived.values().forEach(PseudoGradient::discard);
    arrived.clear();
    running = false;
    restartPhases();
    // All workers will pull soon; a round with only the first one would make the others wait.
    awaitingQuorum = true;
  }

  @Override
  void onPull(Pull pull, KnownWorkers.Member member, double at, Effects effects) {
    Header h = pull.header();
    member.lastSequence = Math.max(member.lastSequence, h.sequence());
    if (pull.diverged() && h.round() == member.round && expected.remove(member.id)) {
      // The round continues without this worker; it learns the outcome with the next one.
      Outcome.Refused why = guard.diverged(h, effects);
      scheduler.reclaim(member);
      outcomes.put(member.id, why);
      member.waiting = true;
      advance(at, effects);
      return;
    }
    if (finished || (running && expected.contains(member.id))) {
      // Its answer was lost: send the same round again. After the run's end this has no work, but
      // stops the worker from asking.
      send(member, at, effects, member.welcome());
      return;
    }
    outcomes.remove(member.id);
    member.waiting = true;
    advance(at, effects);
  }

  @Override
  void joined(Effects effects) {
    if (!running && !finished && knownWorkers.all().stream().noneMatch(this::waits)) {
      effects.setTimer(QUORUM, quorumTimeout);
    }
  }

  @Override
  void onPushes(List<PseudoGradient> members, double at, Effects effects) {
    members.forEach(push -> pushed(push, at, effects));
  }

  private void pushed(PseudoGradient push, double at, Effects effects) {
    Header h = push.header();
    KnownWorkers.Member member = knownWorkers.find(h.sender());
    Outcome.Refused refused = guard.push(push, member, generation, version);
    if (refused == null && (!running || h.version() != version || !expected.contains(h.sender()))) {
      refused =
          new Outcome.Refused(
              finished ? Refusal.RUN_OVER : Refusal.ROUND_OVER,
              "base version=" + h.version() + " (expected " + version + ")");
    }
    if (refused != null || member == null) {
      Outcome.Refused why = refuse(push, refused, effects);
      if (why.reason() == Refusal.DUPLICATE && member != null && member.live()) {
        // The answer is to the worker's newest message, not to this older copy.
        boolean older = h.sequence() < member.lastSequence;
        askedAgain(
            member,
            older ? member.lastOutcome() : member.outcomeOfRefusal(h, why, generation),
            at,
            effects);
      } else if (why.reason() != Refusal.WRONG_RUN && why.reason() != Refusal.OLD_INCARNATION) {
        onRefused(h, why, at, effects);
      }
      return;
    }
    guard.recordAndWeigh(push, member, effects);
    member.lastSequence = h.sequence();
    member.waiting = true;
    knownWorkers.measured(member, push.report().secondsPerStep());
    recordOverhead(member, Math.max(0, at - member.assignedAt - push.report().seconds()));
    scheduler.recordPush(member, push.report().steps());
    tokens += push.report().tokens();
    expected.remove(member.id);
    arrived.put(member.id, push);
    advance(at, effects);
  }

  /** Removes the sender of a refused push from this round; it joins the next one. */
  @Override
  void onRefused(Header h, Outcome.Refused why, double at, Effects effects) {
    KnownWorkers.Member member = knownWorkers.find(h.sender());
    boolean late = member != null && member.live() && h.sequence() <= member.lastSequence;
    if (late || (member != null && member.live() && h.generation() != generation)) {
      return; // The worker has sent a newer message, which is answered instead.
    }
    member = join(h, effects);
    member.lastSequence = Math.max(member.lastSequence, h.sequence());
    scheduler.reclaim(member);
    outcomes.put(member.id, member.outcomeOfRefusal(h, why, generation));
    member.waiting = true;
    expected.remove(member.id);
    advance(at, effects);
  }

  /** Answers a repeated push if its round is over, which means that the answer was lost. */
  private void askedAgain(KnownWorkers.Member member, Outcome why, double at, Effects effects) {
    if (finished || (running && expected.contains(member.id))) {
      // After the run's end this has no work, but stops the worker from asking.
      send(member, at, effects, why);
    }
  }

  @Override
  void forget(KnownWorkers.Member member) {
    outcomes.remove(member.id);
    expected.remove(member.id);
  }

  /** Ends the round if all pushes have arrived, and starts the next one if possible. */
  private void advance(double at, Effects effects) {
    if (running && expected.isEmpty()) {
      close(effects);
    }
    int needed = awaitingQuorum ? Math.max(1, workers) : 1;
    if (running || finished || knownWorkers.all().size() < needed) {
      return;
    }
    if (knownWorkers.all().stream().filter(this::waits).count() >= needed) {
      begin(at, effects);
    }
  }

  private boolean waits(KnownWorkers.Member m) {
    return m.live() && m.waiting;
  }

  /**
   * Splits the last steps of the budget so that no worker trains a round alone while others are
   * live, as secure aggregation requires.
   */
  public void requireSeveralWorkers() {
    scheduler.splitsEvenly = true;
  }

  /** Aborts a multi-exchange round that cannot continue. */
  private void restartPhases() {
    if (phased != null) {
      phased.restart();
      model.dropCopies();
    }
  }

  /** Whether a worker can take part in the next exchange. */
  private boolean takesPart(KnownWorkers.Member m) {
    return waits(m) && (phased == null || phased.phase() == 0 || phaseParticipants.contains(m.id));
  }

  private void begin(double at, Effects effects) {
    effects.cancelTimer(QUORUM);
    expected.clear();
    boolean ends = !aggregation.allows(version);
    if (ends) {
      scheduler.end();
    }
    if (phased != null && knownWorkers.all().stream().noneMatch(this::takesPart)) {
      restartPhases();
    }
    scheduler.unassignedWorkers = (int) knownWorkers.all().stream().filter(this::takesPart).count();
    if (scheduler.splitsEvenly && scheduler.unassigned() < 2) {
      scheduler.end();
    }
    Set<KnownWorkers.Member> selected = new LinkedHashSet<>();
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (takesPart(m) && (ends || aggregation.selects(version, m.id.slot()))) {
        selected.add(m);
      }
    }
    scheduler.selected = selected::contains;
    for (KnownWorkers.Member m : selected) {
      // A quarantined worker gets the round too, but the round does not wait for it.
      if (send(m, at, effects, outcomeOf(m)) && !m.guardStatus.quarantined()) {
        expected.add(m.id);
      }
    }
    running = !expected.isEmpty();
    awaitingQuorum &= !running;
    if (!running
        && selected.isEmpty()
        && aggregation.aggregatesEmptyRounds()
        && knownWorkers.all().stream().anyMatch(this::waits)) {
      close(effects);
      begin(at, effects);
    } else if (!running) {
      finish(effects);
    }
  }

  private Outcome outcomeOf(KnownWorkers.Member m) {
    Outcome outcome = outcomes.remove(m.id);
    return outcome == null ? m.welcome() : outcome;
  }

  private boolean send(KnownWorkers.Member member, double at, Effects effects, Outcome outcome) {
    return answer(member, member.lastSequence, outcome, at, effects);
  }

  /** Aggregates the pushes in order of their slots and takes the outer step. */
  private void close(Effects effects) {
    int n = arrived.size();
    running = false;
    if (phased != null) {
      phaseParticipants.clear();
      phaseParticipants.addAll(arrived.keySet());
    }
    if (n == 0 && !aggregation.aggregatesEmptyRounds()) {
      return;
    }
    List<PseudoGradient> pushes = List.copyOf(arrived.values());
    double[] weights = model.step(pushes, roundWeights, crew, effects);
    version++;
    int j = 0;
    for (PseudoGradient push : arrived.values()) {
      Header h = push.header();
      KnownWorkers.Member member = knownWorkers.find(h.sender());
      if (member != null) {
        member.applied(h);
        // A worker that has pulled in the meantime, such as a replacement, gets a welcome instead.
        if (member.incarnation == h.incarnation() && member.lastSequence == h.sequence()) {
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
  public boolean atRest() {
    return arrived.isEmpty();
  }

  @Override
  public void restore(ServerState state) {
    super.restore(state);
    expected.clear();
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (m.live() && m.busySteps > 0) {
        expected.add(m.id);
        phaseParticipants.add(m.id);
      }
    }
    running = !expected.isEmpty();
    aggregation.allows(version); // It may need to know the current round.
    awaitingQuorum = version == 0 && !running;
  }
}
