package org.estafette.algorithm.path.modules;

import java.lang.foreign.MemorySegment;
import java.util.function.LongFunction;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;

/** Cuts a float32 vector into packets, and joins them. */
final class Pieces {
  /** One MiB, so that a piece holds up no other traffic for long. */
  static final long ELEMENTS = 1 << 18;

  private Pieces() {}

  /**
   * Sends copies of all pieces, in order.
   *
   * @param head of the piece at that offset
   */
  static void send(
      FlatVector vector, PacketSender sender, int host, LongFunction<ModuleMessage> head) {
    for (long offset = 0; offset < vector.length(); offset += ELEMENTS) {
      long count = Math.min(ELEMENTS, vector.length() - offset);
      long bytes = count * Float.BYTES;
      Lease piece = sender.lease(count);
      MemorySegment.copy(memory(vector), offset * Float.BYTES, memory(piece.vector()), 0, bytes);
      sender.send(host, new Packet(head.apply(offset).head(), piece, bytes));
    }
  }

  /**
   * Copies a piece to its place.
   *
   * @param filled elements of {@code into} that have arrived
   * @return the elements of the piece
   * @throws IllegalArgumentException if it is not the next piece of that vector
   */
  static long receive(Packet packet, long offset, FlatVector into, long filled) {
    Lease payload = packet.payload();
    long count = packet.bytes() / Float.BYTES;
    if (payload == null
        || offset != filled
        || count * Float.BYTES != packet.bytes()
        || count < 1
        || count > Math.min(into.length() - filled, payload.vector().length())) {
      throw new IllegalArgumentException(
          Texts.format(
              "a piece of %s bytes at element %s (expected the one at element %s of %s)",
              packet.bytes(), offset, filled, into.length()));
    }
    MemorySegment.copy(
        memory(payload.vector()), 0, memory(into), offset * Float.BYTES, packet.bytes());
    return count;
  }

  private static MemorySegment memory(FlatVector vector) {
    return ((Float32Vector) vector).segment();
  }
}
