package org.estafette.algorithm.peer;

import java.util.Map;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.pace.Sketcher;
import org.jspecify.annotations.Nullable;

/**
 * What a worker without a server adds to the report of a round, for the {@link PeerLedger}.
 *
 * @param dealt the number of its {@link DealtRound}; 0 in a run by tokens
 * @param sequence the worker's messages with a higher sequence number hold this round's work
 * @param averaged by slot, the sequence number of the newest message that the round has used
 * @param sketch the direction of its update, from a {@code Sketcher}
 * @param fault why the worker has discarded its update; null if it has not
 */
@SuppressWarnings("ArrayRecordComponent") // Only the coordinator reads it.
public record RoundReceipt(
    long dealt,
    long sequence,
    Map<Integer, Long> averaged,
    byte[] sketch,
    @Nullable Refusal fault) {
  /** Nobody vouches for a guest's receipt. */
  public RoundReceipt {
    sketch = sketch == null || sketch.length > Sketcher.MOST_COORDINATES ? new byte[0] : sketch;
  }
}
