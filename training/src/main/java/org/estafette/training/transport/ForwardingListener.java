package org.estafette.training.transport;

import java.nio.ByteBuffer;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.DropReason;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Passes every call on to another listener. Subclasses change some. */
abstract class ForwardingListener implements ChannelListener {
  private final ChannelListener next;

  ForwardingListener(ChannelListener next) {
    this.next = next;
  }

  @Override
  public @Nullable Lease lease(FrameHeader header, long payloadBytes) {
    return next.lease(header, payloadBytes);
  }

  @Override
  public boolean waitsForTurn(FrameHeader header) {
    return next.waitsForTurn(header);
  }

  @Override
  public void progressed(FrameHeader header, int bytes) {
    next.progressed(header, bytes);
  }

  @Override
  public void arriving(FrameHeader header) {
    next.arriving(header);
  }

  @Override
  public void measured(FrameHeader header, long bytes, long nanos) {
    next.measured(header, bytes, nanos);
  }

  @Override
  public void received(FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long bytes) {
    next.received(header, meta, payload, bytes);
  }

  @Override
  public void refused(@Nullable FrameHeader header, DropReason reason, String detail) {
    next.refused(header, reason, detail);
  }

  @Override
  public void peerLost(Endpoint peer, String why) {
    next.peerLost(peer, why);
  }

  @Override
  public void channelLost(String why, @Nullable Throwable cause) {
    next.channelLost(why, cause);
  }
}
