package org.estafette.algorithm.peer;

import java.util.Map;

/**
 * What a worker without a server adds to the report of a round, for the {@link PeerLedger}.
 *
 * @param dealt the number of its {@link DealtRound}; 0 in a run by tokens
 * @param sequence the worker's messages with a higher sequence number hold this round's work
 * @param averaged by slot, the sequence number of the newest message that the round has used
 */
public record RoundReceipt(long dealt, long sequence, Map<Integer, Long> averaged) {}
