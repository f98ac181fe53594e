package org.estafette.training.record;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Adds up pushes by worker and outcome, in bounded memory. */
final class PushSums {
  /** Beyond so many sums, further workers share theirs. */
  static final int MAX_SUMS = 4096;

  private static final String OTHERS = "other workers";

  private final Map<String, List<PushSum>> byWorker = new LinkedHashMap<>();
  private int count;

  void add(Metric.PushRecord push) {
    of(push.worker(), push).add(push);
  }

  /** The sum of that worker to which the push belongs. */
  private PushSum of(String worker, Metric.PushRecord push) {
    for (PushSum sum : byWorker.getOrDefault(worker, List.of())) {
      if (sum.takes(push)) {
        return sum;
      }
    }
    if (count >= MAX_SUMS && !worker.equals(OTHERS)) {
      return of(OTHERS, push);
    }
    PushSum sum = new PushSum(worker, push);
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
