package org.estafette.actor.server;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.estafette.algorithm.PeerId;
import org.estafette.training.record.Metric;

/** Says once that a script's slow workers would add more if they took parts of batches. */
final class DivideAdvice implements Consumer<Metric> {
  /** Steps that differ less fit into common rounds without much waiting. */
  private static final double NOTABLY_SLOWER = 1.5;

  /** The first rounds include a script's start. */
  private static final int LEAST_ROUNDS = 4;

  /** A worker's quickest step, which other work on its machine has disturbed the least. */
  private record Quickest(String worker, double seconds, int rounds) {
    Quickest with(Quickest next) {
      return new Quickest(worker, Math.min(seconds, next.seconds), rounds + 1);
    }
  }

  private final Map<String, Quickest> steps = new HashMap<>();
  private boolean given;

  @Override
  public void accept(Metric metric) {
    if (!given && metric instanceof Metric.PushRecord p && p.steps() > 0 && p.roundSeconds() > 0) {
      Quickest round = new Quickest(p.worker(), p.roundSeconds() / p.steps(), 1);
      steps.merge(p.worker(), round, Quickest::with);
    }
  }

  /** The advice, the first time that it is due. */
  Optional<String> due(Predicate<PeerId> couldDivide) {
    List<Quickest> known =
        steps.values().stream()
            .filter(each -> each.rounds() >= LEAST_ROUNDS)
            .sorted(Comparator.comparingDouble(Quickest::seconds))
            .toList();
    if (given || known.isEmpty()) {
      return Optional.empty();
    }
    Quickest slowest = known.getLast();
    double times = slowest.seconds() / known.getFirst().seconds();
    given = times >= NOTABLY_SLOWER && PeerId.named(slowest.worker()).filter(couldDivide).isPresent();
    return given
        ? Optional.of(
            String.format(
                Locale.ROOT,
                "a step of %s takes %.1f times as long as one of %s, so the run would gain from"
                    + " divide=True in worker.share or attach. That suits a loss that is a mean over"
                    + " the samples, and no batch normalization",
                slowest.worker(),
                times,
                known.getFirst().worker()))
        : Optional.empty();
  }
}
