package org.estafette.algorithm.peer;

import java.util.Map;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.scheduler.Sketcher;
import org.jspecify.annotations.Nullable;

/**
 * What a worker without a server adds to the report of a round, for the {@link PeerLedger}.
 *
 * @param dealt the number of its {@link DealtRound}; 0 if the worker has data of its own
 * @param sequence the worker's messages with a higher sequence number hold this round's work
 * @param averaged by slot, the sequence number of the newest message that the round has used
 * @param sketch the direction of its update, from a {@code Sketcher}
 * @param fault why the worker has discarded its update; null if it has not
 * @param share of a batch that each of its steps had
 * @param timedOut whether the worker has given up waiting for a message in that round
 */
@SuppressWarnings("ArrayRecordComponent") // Only the coordinator reads it.
public record RoundReceipt(
    long dealt,
    long sequence,
    Map<Integer, Long> averaged,
    byte[] sketch,
    @Nullable Refusal fault,
    double share,
    boolean timedOut) {

  /** Nobody vouches for a guest's receipt. */
  public RoundReceipt {
    sketch = sketch == null || sketch.length > Sketcher.MOST_COORDINATES ? new byte[0] : sketch;
    share = share > 0 && share < 1 ? share : 1;
  }

  RoundReceipt exchanged(Map<Integer, Long> used, boolean gaveUp) {
    return new RoundReceipt(dealt, sequence, Map.copyOf(used), sketch, fault, share, gaveUp);
  }
}
