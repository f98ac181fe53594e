package org.estafette.training.record;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adds up pushes by worker and outcome, in bounded memory. */
final class PushSums {
  /** Beyond so many sums, further workers share theirs. */
  static final int MAX_SUMS = 4096;

  private static final String OTHERS = "other workers";

  private final Map<String, List<PushSum>> byWorker = new LinkedHashMap<>();
  private int count;

  void add(Metric.PushRecord push) {
    String reason = push.outcome() == Metric.PushStatus.REFUSED ? push.refusal() : null;
    of(push.worker(), push.outcome(), reason, push.answers() != null, push.steps()).add(push);
  }

  /** The sum to which such a push belongs. */
  private PushSum of(
      String worker,
      Metric.PushStatus outcome,
      @Nullable String reason,
      boolean answers,
      int steps) {
    for (PushSum sum : byWorker.getOrDefault(worker, List.of())) {
      if (sum.takes(outcome, reason, answers, steps)) {
        return sum;
      }
    }
    if (count >= MAX_SUMS && !worker.equals(OTHERS)) {
      return of(OTHERS, outcome, reason, answers, steps);
    }
    PushSum sum = new PushSum(worker, outcome, reason, answers);
    byWorker.computeIfAbsent(worker, _ -> new ArrayList<>()).add(sum);
    count++;
    return sum;
  }

  boolean isEmpty() {
    return count == 0;
  }

  List<PushSum> all() {
    return byWorker.values().stream().flatMap(List::stream).toList();
  }

  /** Takes a worker's sums out. */
  List<PushSum> remove(String worker) {
    List<PushSum> own = byWorker.getOrDefault(worker, List.of());
    byWorker.remove(worker);
    count -= own.size();
    return own;
  }

  void clear() {
    byWorker.clear();
    count = 0;
  }
}
