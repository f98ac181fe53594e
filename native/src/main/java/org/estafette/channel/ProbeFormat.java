package org.estafette.channel;

import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The datagrams of a {@link PacketProbe}. They are frames of Aeron's protocol, padded to the size
 * that is tried, so that they go to the very port that tensors use.
 */
enum ProbeFormat {
  /**
   * A measurement of the round trip for stream 0, which no channel has. Only somebody who knows the
   * run's number is answered, and the answer is never longer than the request.
   */
  ECHO {
    @Override
    void request(ByteBuffer packet, long run, int stream, int id) {
      putEcho(packet, run, id, RttMeasurementFlyweight.REPLY_FLAG);
    }

    @Override
    OptionalInt answered(ByteBuffer packet) {
      return is(packet, HeaderFlyweight.HDR_TYPE_RTTM, RttMeasurementFlyweight.HEADER_LENGTH)
          ? OptionalInt.of(new RttMeasurementFlyweight(packet).sessionId())
          : OptionalInt.empty();
    }
  },

  /**
   * The opening of a stream, which earlier releases answer too. It costs the receiver three of the
   * smallest terms until the stream times out.
   */
  SETUP {
    @Override
    void request(ByteBuffer packet, long run, int stream, int id) {
      new SetupFlyweight(packet)
          .sessionId(id)
          .streamId(stream)
          .termLength(LogBufferDescriptor.TERM_MIN_LENGTH)
          .mtuLength(ChannelConfig.ETHERNET_MTU)
          .version(HeaderFlyweight.CURRENT_VERSION)
          .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
          .frameLength(SetupFlyweight.HEADER_LENGTH);
    }

    @Override
    OptionalInt answered(ByteBuffer packet) {
      return is(packet, HeaderFlyweight.HDR_TYPE_SM, StatusMessageFlyweight.HEADER_LENGTH)
          ? OptionalInt.of(new StatusMessageFlyweight(packet).sessionId())
          : OptionalInt.empty();
    }
  };

  /** Writes a request into the start of a packet that is all zeros. */
  abstract void request(ByteBuffer packet, long run, int stream, int id);

  /** The id of the request that a packet answers; empty if it is something else. */
  abstract OptionalInt answered(ByteBuffer packet);

  /** The answer to an {@link #ECHO} request of this run; null if the frame is none. */
  static @Nullable ByteBuffer echo(RttMeasurementFlyweight frame, int length, long run) {
    if (length < RttMeasurementFlyweight.HEADER_LENGTH
        || frame.headerType() != HeaderFlyweight.HDR_TYPE_RTTM
        || frame.flags() != RttMeasurementFlyweight.REPLY_FLAG
        || frame.streamId() != 0
        || frame.receiverId() != run) {
      return null;
    }
    ByteBuffer answer = ByteBuffer.allocate(RttMeasurementFlyweight.HEADER_LENGTH);
    putEcho(answer, run, frame.sessionId(), (short) 0);
    return answer;
  }

  private static void putEcho(ByteBuffer packet, long run, int id, short flags) {
    new RttMeasurementFlyweight(packet)
        .sessionId(id)
        .receiverId(run)
        .version(HeaderFlyweight.CURRENT_VERSION)
        .flags(flags)
        .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
        .frameLength(RttMeasurementFlyweight.HEADER_LENGTH);
  }

  private static boolean is(ByteBuffer packet, int type, int length) {
    return packet.limit() >= length && new HeaderFlyweight(packet).headerType() == type;
  }
}
