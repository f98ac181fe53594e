package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.jspecify.annotations.Nullable;

/**
 * The steps that workers have reported of rounds that the run has not counted yet. Reports and
 * pushes travel by different ways, so a report may arrive after its round has been counted.
 */
final class OpenRounds {
  /** With overlap, a worker trains one round while the push of another is in flight. */
  private static final int ROUNDS_PER_WORKER = 2;

  /** A report, with the loss at which its round has arrived. */
  private record Report(UnpushedSteps steps, double loss) {
    UnpushedSteps shown() {
      return new UnpushedSteps(steps.steps(), steps.tokens(), loss, steps.at(), 0, steps.batches());
    }
  }

  private final Map<PeerId, TreeMap<Long, Report>> open = new HashMap<>();
  private final Map<PeerId, Long> counted = new HashMap<>();

  /** The workers whose latest push was unusable, so that their next steps will hardly count. */
  private final Set<PeerId> failing = new HashSet<>();

  private @Nullable UnpushedSteps sum;

  /** Replaces the worker's earlier report of that round. */
  void reported(PeerId worker, long round, UnpushedSteps steps, long budgetTokens) {
    if (round > counted.getOrDefault(worker, Long.MIN_VALUE) && !failing.contains(worker)) {
      TreeMap<Long, Report> rounds = open.computeIfAbsent(worker, w -> new TreeMap<>());
      rounds.put(round, new Report(steps, loss(worker, round, steps, budgetTokens)));
      if (rounds.size() > ROUNDS_PER_WORKER) {
        rounds.pollFirstEntry();
      }
      addUp();
    }
  }

  /** The loss with which a round ends. Ask before it is {@linkplain #decided counted}. */
  double finalLoss(PeerId worker, long round, RoundReport end, long budgetTokens) {
    UnpushedSteps all =
        new UnpushedSteps(
            end.steps(), end.tokens(), end.meanLoss(), 0, end.counted(), (double) end.steps());
    return loss(worker, round, all, budgetTokens);
  }

  private double loss(PeerId worker, long round, UnpushedSteps now, long budgetTokens) {
    TreeMap<Long, Report> rounds = open.get(worker);
    Report before = rounds == null ? null : rounds.get(round);
    return before == null
        ? now.meanLoss()
        : LossAverage.withinRound(before.steps(), before.loss(), now, budgetTokens);
  }

  /** Forgets the rounds that this decision counts or discards. */
  void decided(Decision decision) {
    switch (decision) {
      case Decision.Applied a -> counted(a.header().sender(), a.header().round());
      case Decision.Mixed m -> counted(m.worker(), m.round());
      case Decision.Refused r -> {
        if (r.reason().badTraining() || r.reason() == Refusal.QUARANTINED) {
          failing.add(r.header().sender());
        }
        discarded(r.header().sender(), r.header().round());
      }
      case Decision.Wasted w -> discarded(w.worker(), w.round());
      case Decision.Joined j -> forget(j.worker());
      case Decision.Left l -> forget(l.worker());
      default -> {}
    }
  }

  private void counted(PeerId worker, long round) {
    counted.put(worker, round);
    failing.remove(worker);
    TreeMap<Long, Report> rounds = open.get(worker);
    if (rounds != null && !rounds.isEmpty()) {
      rounds.headMap(round, true).clear();
      addUp();
    }
  }

  private void discarded(PeerId worker, long round) {
    TreeMap<Long, Report> rounds = open.get(worker);
    if (rounds != null && rounds.remove(round) != null) {
      addUp();
    }
  }

  private void forget(PeerId worker) {
    counted.remove(worker);
    failing.remove(worker);
    if (open.remove(worker) != null) {
      addUp();
    }
  }

  /** None of the open rounds will count. */
  void clear() {
    open.clear();
    addUp();
  }

  private void addUp() {
    sum =
        open.values().stream()
            .flatMap(rounds -> rounds.values().stream())
            .map(Report::shown)
            .reduce(UnpushedSteps::plus)
            .orElse(null);
  }

  /** The tokens of one worker's. */
  long tokens(PeerId worker) {
    TreeMap<Long, Report> rounds = open.get(worker);
    return rounds == null ? 0 : rounds.values().stream().mapToLong(r -> r.steps().tokens()).sum();
  }

  /** Null if there are no such steps. */
  @Nullable UnpushedSteps sum() {
    return sum;
  }
}
