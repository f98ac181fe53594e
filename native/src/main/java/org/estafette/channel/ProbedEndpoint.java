package org.estafette.channel;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The media driver's end of a UDP port. It also answers a {@link PacketProbe}, and lets each
 * stream's {@link CongestionWindow} see its packets and speak to its sender.
 */
final class ProbedEndpoint extends ReceiveChannelEndpoint {
  private final long run;
  private final IncomingStreams streams;
  private final NanoClock clock;
  private final ByteBuffer statusBuffer;
  private final StatusMessageFlyweight statusMessage;

  ProbedEndpoint(
      UdpChannel channel,
      DataPacketDispatcher dispatcher,
      AtomicCounter status,
      MediaDriver.Context context,
      long run,
      IncomingStreams streams) {
    super(channel, dispatcher, status, context);
    this.run = run;
    this.streams = streams;
    this.clock = context.nanoClock();
    this.statusBuffer = context.receiveChannelEndpointThreadLocals().statusMessageBuffer();
    this.statusMessage = context.receiveChannelEndpointThreadLocals().statusMessageFlyweight();
  }

  @Override
  public int onDataPacket(
      DataHeaderFlyweight header,
      UnsafeBuffer buffer,
      int length,
      InetSocketAddress source,
      int transport) {
    CongestionWindow window = streams.find(header.sessionId(), header.streamId());
    if (window != null) {
      window.onPacket(clock.nanoTime(), header.termId(), header.termOffset(), span(buffer, length));
    }
    return super.onDataPacket(header, buffer, length, source, transport);
  }

  /**
   * The bytes of its term that a packet covers. Of the padding at a term's end, it has a header.
   */
  static int span(UnsafeBuffer packet, int length) {
    int end = 0;
    while (end <= length - DataHeaderFlyweight.HEADER_LENGTH) {
      int frame = FrameDescriptor.frameLength(packet, end);
      if (frame <= 0 || frame > LogBufferDescriptor.TERM_MAX_LENGTH) {
        break;
      }
      end += BitUtil.align(frame, FrameDescriptor.FRAME_ALIGNMENT);
    }
    return end;
  }

  @Override
  public void sendNakMessage(
      ImageConnection[] to, int session, int stream, int termId, int termOffset, int length) {
    CongestionWindow window = streams.find(session, stream);
    if (window != null) {
      window.onGap(
          clock.nanoTime(),
          termId,
          termOffset,
          length,
          (id, offset, bytes) -> super.sendNakMessage(to, session, stream, id, offset, bytes));
    }
  }

  /**
   * A status message carries the pace for the {@link Pacer} in its tag, which is otherwise unused.
   */
  @Override
  @SuppressWarnings("ReferenceEquality")
  protected void send(ByteBuffer buffer, int length, ImageConnection[] to) {
    CongestionWindow window =
        buffer == statusBuffer
            ? streams.find(statusMessage.sessionId(), statusMessage.streamId())
            : null;
    if (window == null) {
      super.send(buffer, length, to);
    } else {
      int tagged = statusMessage.groupTag(window.pace()).frameLength();
      super.send(buffer.limit(tagged), tagged, to);
    }
  }

  @Override
  public void onRttMeasurement(
      RttMeasurementFlyweight frame,
      UnsafeBuffer buffer,
      int length,
      InetSocketAddress source,
      int transport) {
    ByteBuffer answer = ProbeFormat.echo(frame, length, run);
    if (answer == null) {
      super.onRttMeasurement(frame, buffer, length, source, transport);
    } else {
      sendTo(answer, source);
    }
  }
}
