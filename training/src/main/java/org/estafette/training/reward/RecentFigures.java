package org.estafette.training.reward;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The means of the figures over the latest steps, since those of one step are noisy. Thread-safe.
 */
final class RecentFigures {
  /** A curve has so many points, and each step should be in one. */
  private static final int POINTS = 100;

  private static final int FEWEST_STEPS = 2;
  private static final int MOST_STEPS = 32;

  private final int window;
  private final Deque<Map<String, Double>> steps = new ArrayDeque<>();

  RecentFigures(long stepsOfRun) {
    this.window = Math.clamp(Math.ceilDiv(stepsOfRun, POINTS), FEWEST_STEPS, MOST_STEPS);
  }

  synchronized void add(Map<String, Double> step) {
    steps.add(step);
    if (steps.size() > window) {
      steps.remove();
    }
  }

  synchronized Map<String, Double> means() {
    return steps.stream()
        .flatMap(step -> step.entrySet().stream())
        .filter(figure -> Double.isFinite(figure.getValue()))
        .collect(
            Collectors.groupingBy(
                Map.Entry::getKey, Collectors.averagingDouble(Map.Entry::getValue)));
  }
}
