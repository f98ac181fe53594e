package org.estafette.actor.server;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Texts;
import org.estafette.training.record.Metric;

/** Advises once that a script's slow workers would contribute more if they divided batches. */
final class DivideAdvice implements Consumer<Metric> {
  /** Below this ratio of step times, workers fit into common rounds without much waiting. */
  private static final double NOTABLY_SLOWER = 1.5;

  /** A smaller batch would hardly shorten a quicker step, which is mostly overhead. */
  private static final double SHORTEST_STEP_SECONDS = 0.05;

  /** A worker's step time is the median of this many rounds, since the first includes start-up. */
  private static final int ROUNDS = 5;

  private record Step(String worker, double seconds) {}

  private final Map<String, Deque<Double>> latest = new HashMap<>();
  private boolean given;

  @Override
  public void accept(Metric metric) {
    if (!given && metric instanceof Metric.PushRecord p && p.steps() > 0 && p.roundSeconds() > 0) {
      Deque<Double> steps = latest.computeIfAbsent(p.worker(), _ -> new ArrayDeque<>());
      steps.add(p.roundSeconds() / p.steps());
      if (steps.size() > ROUNDS) {
        steps.remove();
      }
    }
  }

  /** Returns the advice, only once and only if it applies. */
  Optional<String> due(Predicate<PeerId> couldDivide) {
    List<Step> known =
        latest.entrySet().stream()
            .filter(e -> e.getValue().size() == ROUNDS)
            .map(e -> new Step(e.getKey(), e.getValue().stream().sorted().toList().get(ROUNDS / 2)))
            .sorted(Comparator.comparingDouble(Step::seconds))
            .toList();
    if (given || known.isEmpty()) {
      return Optional.empty();
    }
    Step slowest = known.getLast();
    double times = slowest.seconds() / known.getFirst().seconds();
    given =
        times >= NOTABLY_SLOWER
            && slowest.seconds() >= SHORTEST_STEP_SECONDS
            && PeerId.named(slowest.worker()).filter(couldDivide).isPresent();
    if (!given) {
      return Optional.empty();
    }
    return Optional.of(
        Texts.format(
            "a step of %s takes %.1f times as long as one of %s, so the run would gain from"
                + " divide=True in worker.share or attach, if the loss is a mean over the samples",
            slowest.worker(), times, known.getFirst().worker()));
  }
}
