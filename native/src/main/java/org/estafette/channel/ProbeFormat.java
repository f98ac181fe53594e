package org.estafette.channel;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The datagrams of a {@link PacketProbe}. They are frames of Aeron's protocol, padded to the size
 * that is tried, so that they go to the very port that tensors use.
 *
 * <p>A request measures the round trip for stream 0, which no channel has. Only somebody who knows
 * the run's number is answered, and the answer is never longer than the request.
 */
final class ProbeFormat {
  private ProbeFormat() {}

  /** Writes a request into the start of a packet that is all zeros. */
  static void request(ByteBuffer packet, long run, int id) {
    putEcho(packet, run, id, RttMeasurementFlyweight.REPLY_FLAG);
  }

  /** The id of the request that a packet answers; empty if it is something else. */
  static OptionalInt answered(ByteBuffer packet) {
    return packet.limit() >= RttMeasurementFlyweight.HEADER_LENGTH
            && new HeaderFlyweight(packet).headerType() == HeaderFlyweight.HDR_TYPE_RTTM
        ? OptionalInt.of(new RttMeasurementFlyweight(packet).sessionId())
        : OptionalInt.empty();
  }

  /** The answer to a request of this run; null if the frame is none. */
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
}
