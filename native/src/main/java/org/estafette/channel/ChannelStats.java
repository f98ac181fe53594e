package org.estafette.channel;

import java.util.Map;

/**
 * Statistics of a channel since it was opened.
 *
 * @param framesSent frames written to a stream completely
 * @param bytesSent bytes of metadata and payload in them
 * @param framesReceived frames delivered to the listener
 * @param bytesReceived bytes of metadata and payload in them
 * @param backPressured number of times that a stream was back-pressured
 * @param adminActions number of times that Aeron returned {@code ADMIN_ACTION}
 * @param leaseWaits frames whose sender was back-pressured because no lease was available
 * @param linksOpened outgoing streams opened
 * @param linksLost outgoing streams that ended or never connected
 * @param sessionsOpened incoming streams opened
 * @param unsent frames not sent, by outcome
 * @param refused frames not delivered, by reason
 */
public record ChannelStats(
    long framesSent,
    long bytesSent,
    long framesReceived,
    long bytesReceived,
    long backPressured,
    long adminActions,
    long leaseWaits,
    long linksOpened,
    long linksLost,
    long sessionsOpened,
    Map<SendOutcome, Long> unsent,
    Map<DropReason, Long> refused) {
  /** Copies the maps; they contain only reasons that occurred. */
  public ChannelStats {
    unsent = Map.copyOf(unsent);
    refused = Map.copyOf(refused);
  }

  public long refused(DropReason reason) {
    return refused.getOrDefault(reason, 0L);
  }

  public long unsent(SendOutcome outcome) {
    return unsent.getOrDefault(outcome, 0L);
  }
}
