package org.estafette.training.reward;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.algorithm.reward.RewardFigures;

/**
 * The means of the figures over the latest steps, since those of one step are noisy. Thread-safe.
 */
final class RecentFigures {
  /** A curve has so many points, and each step should be in one. */
  private static final int POINTS = 100;

  private static final int FEWEST_STEPS = 2;
  private static final int MOST_STEPS = 32;

  private final int window;
  private final Deque<Map<String, Double>> groups = new ArrayDeque<>();

  /** For each of the latest redraws, the groups that were added before it. */
  private final Deque<Long> redraws = new ArrayDeque<>();

  private long added;

  RecentFigures(long stepsOfRun, int groupsOfStep) {
    this.window =
        groupsOfStep * Math.clamp(Math.ceilDiv(stepsOfRun, POINTS), FEWEST_STEPS, MOST_STEPS);
  }

  /** Adds the figures that stand for one group. */
  synchronized void add(Map<String, Double> group) {
    groups.add(group);
    if (groups.size() > window) {
      groups.remove();
    }
    added++;
    redraws.removeIf(before -> before <= added - window);
  }

  synchronized void redrawn() {
    if (redraws.size() < groups.size()) {
      redraws.add(added);
    }
  }

  synchronized Map<String, Double> means() {
    Map<String, Double> means =
        groups.stream()
            .flatMap(group -> group.entrySet().stream())
            .filter(figure -> Double.isFinite(figure.getValue()))
            .collect(
                Collectors.groupingBy(
                    Map.Entry::getKey,
                    HashMap::new,
                    Collectors.averagingDouble(Map.Entry::getValue)));
    if (!means.isEmpty()) {
      means.put(RewardFigures.REDRAWN, (double) redraws.size() / groups.size());
    }
    return means;
  }
}
