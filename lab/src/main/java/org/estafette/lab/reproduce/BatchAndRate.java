package org.estafette.lab.reproduce;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.estafette.notice.Texts;

/**
 * A batch and a learning rate for one optimizer, and the search for the best of them.
 *
 * @param level the rate is tuning's 0.02 times √2 to this power
 */
record BatchAndRate(int batch, int level) {
  double rate() {
    return 0.02 * Math.pow(2, level / 2.0);
  }

  /** The settings of one optimizer, which has the weight decay that tuning gives a crowd. */
  Map<String, String> alone() {
    return Map.of(
        "inner.rate",
        Double.toString(rate()),
        "inner.weight-decay",
        "0.03",
        "model.accumulate",
        "1");
  }

  /** The next rates, with this batch. */
  List<BatchAndRate> otherRates() {
    return List.of(new BatchAndRate(batch, level - 1), new BatchAndRate(batch, level + 1));
  }

  /** The same, and the next batches, whose best rate grows with their root. */
  List<BatchAndRate> otherRatesAndBatches() {
    return List.of(
        new BatchAndRate(batch, level - 1),
        new BatchAndRate(batch, level + 1),
        new BatchAndRate(Math.max(1, batch / 2), level - 1),
        new BatchAndRate(2 * batch, level + 1));
  }

  /** The same, and twice the batch. A longer run never does better with a smaller one. */
  List<BatchAndRate> otherRatesOrLargerBatch() {
    return List.of(
        new BatchAndRate(batch, level - 1),
        new BatchAndRate(batch, level + 1),
        new BatchAndRate(2 * batch, level),
        new BatchAndRate(2 * batch, level + 1));
  }

  /** Moves on to the neighbour with the lowest loss, until none is better. */
  <R> BatchAndRate search(
      Function<BatchAndRate, List<BatchAndRate>> neighbours,
      Function<BatchAndRate, Future<R>> start,
      ToDoubleFunction<R> loss) {
    Map<BatchAndRate, Future<R>> tried = new HashMap<>();
    Comparator<BatchAndRate> byLoss =
        Comparator.comparingDouble(setting ->
            loss.applyAsDouble(VirtualRun.await(Objects.requireNonNull(tried.get(setting)))));
    BatchAndRate best = this;
    while (true) {
      tried.computeIfAbsent(best, start);
      List<BatchAndRate> next = neighbours.apply(best);
      next.forEach(setting -> tried.computeIfAbsent(setting, start));
      BatchAndRate other = next.stream().min(byLoss).orElseThrow();
      if (byLoss.compare(other, best) >= 0) {
        return best;
      }
      best = other;
    }
  }

  @Override
  public String toString() {
    return Texts.format("%d sequences at a rate of %.2g", batch, rate());
  }
}
