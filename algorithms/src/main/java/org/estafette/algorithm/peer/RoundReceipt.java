package org.estafette.algorithm.peer;

import java.util.Map;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.scheduler.Sketcher;
import org.jspecify.annotations.Nullable;

/**
 * What a worker without a server adds to the report of a round, for the {@link PeerLedger}.
 *
 * @param assigned the number of its {@link AssignedRound}; 0 if the worker has data of its own
 * @param sequence the worker's messages with a higher sequence number hold this round's work
 * @param sent its messages with a higher number also hold what it has averaged
 * @param averaged by slot, the sequence number of the newest message that the round has used
 * @param sketch the direction of its update, from a {@code Sketcher}
 * @param fault why the worker has discarded its update; null if it has not
 * @param share of a batch that each of its steps had
 * @param timedOut whether the worker has given up waiting for a message in that round
 */
@SuppressWarnings("ArrayRecordComponent") // Receipts are never compared.
public record RoundReceipt(
    long assigned,
    long sequence,
    long sent,
    Map<Integer, Long> averaged,
    byte[] sketch,
    @Nullable Refusal fault,
    double share,
    boolean timedOut) {

  /** Replaces impossible values, since a guest can send anything. */
  public RoundReceipt {
    sketch = sketch == null || sketch.length > Sketcher.MOST_COORDINATES ? new byte[0] : sketch;
    share = share > 0 && share < 1 ? share : 1;
  }

  /** The receipt at the end of the round, when the worker has sent so many messages. */
  RoundReceipt exchanged(long messages, Map<Integer, Long> used, boolean gaveUp) {
    long before = Math.min(sequence, messages);
    return new RoundReceipt(
        assigned, before, messages, Map.copyOf(used), sketch, fault, share, gaveUp);
  }

  /** The receipt of a round whose work is only in the messages that follow the round's end. */
  RoundReceipt sentLater() {
    return new RoundReceipt(
        assigned, Long.MAX_VALUE, sent, averaged, sketch, fault, share, timedOut);
  }
}
