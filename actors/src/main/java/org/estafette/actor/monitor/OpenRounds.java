package org.estafette.actor.monitor;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * The steps that workers have reported of rounds that the run has not counted yet. Reports and
 * pushes travel by different ways, so a report may arrive after its round has been counted.
 */
final class OpenRounds {
  /** With overlap, a worker trains one round while the push of another is in flight. */
  private static final int ROUNDS_PER_WORKER = 2;

  private final Map<PeerId, TreeMap<Long, UnpushedSteps>> open = new HashMap<>();
  private final Map<PeerId, Long> counted = new HashMap<>();
  private @Nullable UnpushedSteps sum;

  /** Replaces the worker's earlier report of that round. */
  void reported(PeerId worker, long round, UnpushedSteps steps) {
    if (round > counted.getOrDefault(worker, Long.MIN_VALUE)) {
      TreeMap<Long, UnpushedSteps> rounds = open.computeIfAbsent(worker, w -> new TreeMap<>());
      rounds.put(round, steps);
      if (rounds.size() > ROUNDS_PER_WORKER) {
        rounds.pollFirstEntry();
      }
      addUp();
    }
  }

  /** Forgets the rounds that this decision counts or discards. */
  void decided(Decision decision) {
    switch (decision) {
      case Decision.Applied a -> counted(a.header().sender(), a.header().round());
      case Decision.Mixed m -> counted(m.worker(), m.round());
      case Decision.Refused r -> discarded(r.header().sender(), r.header().round());
      case Decision.Wasted w -> discarded(w.worker(), w.round());
      case Decision.Joined j -> forget(j.worker());
      case Decision.Left l -> forget(l.worker());
      default -> {}
    }
  }

  private void counted(PeerId worker, long round) {
    counted.put(worker, round);
    TreeMap<Long, UnpushedSteps> rounds = open.get(worker);
    if (rounds != null && !rounds.isEmpty()) {
      rounds.headMap(round, true).clear();
      addUp();
    }
  }

  private void discarded(PeerId worker, long round) {
    TreeMap<Long, UnpushedSteps> rounds = open.get(worker);
    if (rounds != null && rounds.remove(round) != null) {
      addUp();
    }
  }

  private void forget(PeerId worker) {
    counted.remove(worker);
    if (open.remove(worker) != null) {
      addUp();
    }
  }

  private void addUp() {
    sum =
        open.values().stream()
            .flatMap(rounds -> rounds.values().stream())
            .reduce(UnpushedSteps::plus)
            .orElse(null);
  }

  /** Null if there are no such steps. */
  @Nullable UnpushedSteps sum() {
    return sum;
  }
}
