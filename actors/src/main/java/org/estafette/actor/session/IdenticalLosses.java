package org.estafette.actor.session;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.actor.record.Metric;

/**
 * Warns once if two workers report exactly the same loss for a round: from the same parameters,
 * only the same batches give it.
 */
final class IdenticalLosses implements Consumer<Metric> {
  /** Rounds that are remembered. Workers that start together give themselves away at once. */
  private static final int ROUNDS = 1000;

  private final Consumer<String> warn;
  private final Map<Double, String> reporters = new LinkedHashMap<>();
  private int rounds;

  IdenticalLosses(Consumer<String> warn) {
    this.warn = warn;
  }

  @Override
  public void accept(Metric metric) {
    if (metric instanceof Metric.PushRecord push) {
      round(push.worker(), push.loss());
    }
  }

  private void round(String worker, double loss) {
    // A loss that is missing, or a round number that a script passes in its place, proves nothing.
    if (rounds >= ROUNDS || !Double.isFinite(loss) || loss == Math.rint(loss)) {
      return;
    }
    rounds++;
    String other = reporters.putIfAbsent(loss, worker);
    if (other != null && !other.equals(worker)) {
      rounds = ROUNDS;
      warn.accept(
          "  warning   "
              + other
              + " and "
              + worker
              + " report identical losses, so they seem to train on the same batches (expected"
              + " each its own: for batch in worker.share(loader))");
    }
  }
}
