package org.estafette.training.transport;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;

/**
 * The form of a frame that the coordinator is to pass on to a member which its sender cannot reach.
 * Its destination is shifted beyond all others, and its metadata begins with that member's address.
 */
final class Detour {
  private static final long SHIFT = 1L << 50;

  private Detour() {}

  static boolean is(FrameHeader header) {
    return header.destination() > SHIFT / 2;
  }

  static FrameHeader header(FrameHeader original) {
    return shifted(original, SHIFT);
  }

  static FrameHeader original(FrameHeader header) {
    return shifted(header, -SHIFT);
  }

  private static FrameHeader shifted(FrameHeader h, long by) {
    return new FrameHeader(
        h.run(), h.sender(), h.incarnation(), h.sequence(), h.destination() + by);
  }

  static byte[] meta(Endpoint to, byte[] original) {
    byte[] names =
        String.join("\0", to.host(), to.directory(), Objects.requireNonNull(to.udp()))
            .getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Character.BYTES + names.length + 3 * Integer.BYTES + original.length)
        .putChar((char) names.length)
        .put(names)
        .putInt(to.stream())
        .putInt(to.mtu())
        .putInt(to.term())
        .put(original)
        .array();
  }

  /**
   * Reads the address and leaves the original metadata, or throws {@link IllegalArgumentException}.
   */
  static Endpoint target(ByteBuffer meta) {
    try {
      byte[] bytes = new byte[meta.getChar()];
      meta.get(bytes);
      String[] names = new String(bytes, StandardCharsets.UTF_8).split("\0", -1);
      return new Endpoint(
          names[0], names[1], meta.getInt(), names[2], meta.getInt(), 0, meta.getInt());
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a detour without an address (expected a member's)", e);
    }
  }
}
