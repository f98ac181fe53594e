package org.estafette.channel;

import io.aeron.driver.UnicastFlowControl;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;

/**
 * Spreads the packets of an outgoing UDP stream over time, at the {@link CongestionWindow#pace}
 * that its receiver names. Aeron would send a whole window at once, of which a short queue drops
 * the most.
 *
 * <p>Used by the media driver's one thread.
 */
final class Pacer extends UnicastFlowControl {
  /** A stream that has paused may send for this long at once. */
  private static final double BURST_SECONDS = 0.001;

  /** A thread that has slept makes up for at most this, the longest sleep of an idle channel. */
  private static final double CATCH_UP_SECONDS = 0.02;

  private final int mtu;

  /** The position up to which the receiver has room. */
  private long granted;

  /** The position up to which the pace allows. */
  private double paced;

  private long bytesPerSecond;
  private long updated;

  Pacer(int mtu) {
    this.mtu = mtu;
  }

  @Override
  public long onStatusMessage(
      StatusMessageFlyweight status,
      InetSocketAddress receiver,
      long limit,
      int initialTermId,
      int termBits,
      long now) {
    granted = super.onStatusMessage(status, receiver, granted, initialTermId, termBits, now);
    bytesPerSecond = status.asfLength() == Long.BYTES ? status.groupTag() : 0;
    return limit();
  }

  /** Aeron calls this whenever it has nothing to send, or has reached the limit. */
  @Override
  public long onIdle(long now, long limit, long position, boolean ended) {
    double burst = Math.max(2 * mtu, BURST_SECONDS * bytesPerSecond);
    double seconds = Math.min((now - updated) / 1e9, CATCH_UP_SECONDS);
    updated = now;
    boolean heldBack = bytesPerSecond > 0 && paced - position < mtu;
    paced =
        Math.min(
            Math.max(paced, position - CATCH_UP_SECONDS * bytesPerSecond)
                + seconds * bytesPerSecond,
            heldBack ? Double.MAX_VALUE : position + burst);
    return limit();
  }

  /** Repeated packets leave at once, and new ones wait for them. */
  @Override
  public int maxRetransmissionLength(int termOffset, int wanted, int term, int packet) {
    int bytes = super.maxRetransmissionLength(termOffset, wanted, term, packet);
    paced -= bytes;
    return bytes;
  }

  private long limit() {
    return bytesPerSecond > 0 ? Math.min(granted, (long) paced) : granted;
  }
}
