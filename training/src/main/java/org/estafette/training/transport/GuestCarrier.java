package org.estafette.training.transport;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.ChannelStats;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.training.fault.FrameSender;

/** Carries the frames of a guest: all go to the gateway, except those between its own workers. */
final class GuestCarrier implements Carrier {
  /** Nobody sends to this; the gateway gives the guest an address behind its own. */
  private static final Endpoint NOWHERE = new Endpoint("guest", "", 1, null);

  private final TunnelCounters counters = new TunnelCounters();
  private final Tunnel gateway;
  private final ChannelListener port;
  private final LongPredicate here;

  /** {@code here} tells whether a destination is at this node. */
  GuestCarrier(Tunnel gateway, ChannelListener port, LongPredicate here) {
    this.gateway = gateway;
    this.port = counters.counting(port);
    this.here = here;
  }

  /** Takes the frames that come from the gateway. */
  ChannelListener listener() {
    return port;
  }

  @Override
  public void send(
      Endpoint to, FrameHeader header, byte[] meta, Lease payload, long bytes, SendCallback done) {
    Frame frame = counters.frame(header, meta, payload, bytes, -1, done);
    if (here.test(header.destination())) {
      deliver(frame);
    } else {
      gateway.send(frame);
    }
  }

  /** The receiver gets a copy, because it decodes in place and the sender may share the vector. */
  private void deliver(Frame frame) {
    Lease copy = port.lease(frame.header(), frame.bytes());
    if (copy == null) {
      frame.finish(SendOutcome.QUEUE_FULL, "");
      return;
    }
    MemorySegment from = ((Float32Vector) frame.payload().vector()).segment();
    MemorySegment.copy(from, 0, ((Float32Vector) copy.vector()).segment(), 0, frame.bytes());
    frame.finish(SendOutcome.SENT, "");
    port.received(frame.header(), ByteBuffer.wrap(frame.meta()), copy, frame.bytes());
  }

  @Override
  public FrameSender damaging(long bit) {
    return (_, header, meta, payload, bytes, done) ->
        gateway.send(counters.frame(header, meta, payload, bytes, bit, done));
  }

  @Override
  public Endpoint endpoint() {
    return NOWHERE;
  }

  @Override
  public void forget(Endpoint peer) {} // The gateway drops what it cannot forward.

  @Override
  public ChannelStats stats() {
    return counters.alone();
  }
}
