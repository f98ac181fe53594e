package org.estafette.actor.session;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.record.Metric;

/**
 * Warns once if two workers report exactly the same loss for their first round: from the same
 * parameters, only the same batches give it. Among many rounds, some would agree by chance.
 */
final class IdenticalLosses implements Consumer<Metric> {
  private final Consumer<Notice> warn;
  private final Set<String> workers = new HashSet<>();
  private final Map<Double, String> reporters = new HashMap<>();
  private boolean warned;

  IdenticalLosses(Consumer<Notice> warn) {
    this.warn = warn;
  }

  @Override
  public void accept(Metric metric) {
    if (metric instanceof Metric.PushRecord push) {
      round(push.worker(), push.loss());
    }
  }

  void round(String worker, double loss) {
    if (warned || !workers.add(worker) || !tellsBatchesApart(loss)) {
      return;
    }
    String other = reporters.putIfAbsent(loss, worker);
    if (other != null) {
      warned = true;
      warn.accept(
          Notice.of(
              Label.WARNING,
              Texts.format(
                  "%s and %s report identical losses, so they seem to train on the same batches"
                      + " (expected each its own: for batch in worker.share(loader))",
                  other, worker)));
    }
  }

  private static boolean tellsBatchesApart(double loss) {
    // As few digits as a bfloat16 has, or a round number that a script passes for want of a loss.
    boolean coarse = (float) loss == loss && (Float.floatToIntBits((float) loss) & 0xFFFF) == 0;
    // A classifier that starts from zeros scores the logarithm of its classes on any batch.
    boolean uniform = Math.abs(loss - Math.log(Math.max(2, Math.rint(Math.exp(loss))))) < 5e-7;
    return Double.isFinite(loss) && !coarse && !(uniform && loss < Math.log(1e5));
  }
}
