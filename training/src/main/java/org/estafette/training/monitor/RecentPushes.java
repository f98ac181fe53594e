package org.estafette.training.monitor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.estafette.training.record.Metric;

/** Warns if many of the newest pushes are refused, and gives the reasons. */
final class RecentPushes {
  private static final int WINDOW = 100;
  // Fencing refuses a push now and then; this many point to a fault or a wrong configuration.
  private static final int WARNING_THRESHOLD = 10;

  /** The reason for each refused push, "" for applied ones. */
  private final RingBuffer<String> reasons = new RingBuffer<>(WINDOW);

  void add(Metric.PushRecord push) {
    reasons.add(push.outcome() == Metric.PushStatus.REFUSED ? push.refusal() : "");
  }

  void clear() {
    reasons.clear();
  }

  Optional<String> warning() {
    Map<String, Integer> counts = new TreeMap<>();
    List<String> recent = reasons.all();
    recent.stream().filter(r -> !r.isEmpty()).forEach(r -> counts.merge(r, 1, Integer::sum));
    int refused = counts.values().stream().mapToInt(Integer::intValue).sum();
    if (refused < WARNING_THRESHOLD) {
      return Optional.empty();
    }
    String why =
        counts.entrySet().stream()
            .map(e -> e.getKey() + " " + e.getValue())
            .collect(Collectors.joining(", "));
    return Optional.of(refused + " of the last " + recent.size() + " pushes were refused: " + why);
  }
}
