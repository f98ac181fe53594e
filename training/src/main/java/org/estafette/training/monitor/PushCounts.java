package org.estafette.training.monitor;

import java.util.Map;
import java.util.TreeMap;
import org.estafette.training.record.summary.BytesPerToken;
import org.estafette.training.record.summary.DiscardedWork;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.jspecify.annotations.Nullable;

/** Counts applied and refused pushes, their bytes, and discarded rounds. */
final class PushCounts {
  private final Map<String, Long> refused = new TreeMap<>();
  private long accepted;
  private long merged;
  private double stalenessSum;
  private long stalenessMax;
  private long pushBytes;
  private long answerBytes;
  private @Nullable DiscardedWork wasted;

  /** Continues the counts of a resumed run. */
  void resume(SavedCounters before) {
    accepted = before.pushes().accepted();
    merged = before.pushes().merged();
    refused.putAll(before.pushes().refused());
    stalenessSum = before.staleness().mean() * (accepted + merged);
    stalenessMax = before.staleness().max();
    wasted = before.wasted();
  }

  void applied(long staleness, boolean together) {
    applied(1, staleness, staleness, together);
  }

  /** Counts several pushes, with the sum and the highest of their staleness. */
  void applied(long pushes, long sum, long max, boolean together) {
    if (together) {
      merged += pushes;
    } else {
      accepted += pushes;
    }
    stalenessSum += (double) sum;
    stalenessMax = Math.max(stalenessMax, max);
  }

  void refused(String reason, long pushes) {
    refused.merge(reason, pushes, Long::sum);
  }

  void wasted(int steps, long tokens) {
    DiscardedWork before = wasted == null ? new DiscardedWork(0, 0) : wasted;
    wasted = new DiscardedWork(before.steps() + steps, before.tokens() + tokens);
  }

  /** Sets the bytes of the pushes that the server has received, and of its answers. */
  void exchanged(long pushBytes, long answerBytes) {
    this.pushBytes = pushBytes;
    this.answerBytes = answerBytes;
  }

  /** Divides these bytes by the tokens trained meanwhile; null while either is zero. */
  @Nullable BytesPerToken bytesPerToken(double trained) {
    return trained > 0 && pushBytes + answerBytes > 0
        ? new BytesPerToken(pushBytes / trained, answerBytes / trained)
        : null;
  }

  /** Null if no work was discarded. */
  @Nullable DiscardedWork wasted() {
    return wasted;
  }

  Pushes pushes() {
    return new Pushes(accepted, merged, refused);
  }

  Staleness staleness() {
    long n = accepted + merged;
    return n == 0 ? Staleness.NONE : new Staleness(stalenessSum / n, stalenessMax);
  }
}
