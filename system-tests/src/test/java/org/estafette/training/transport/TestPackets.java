package org.estafette.training.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.SplittableRandom;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;

/** Packets whose every byte follows from their number. */
public final class TestPackets {
  /** Lengths of payloads around the bounds of a frame; negative for none. */
  private static final int[] LENGTHS = {-1, 0, 1, 4099, 131_072, 131_073, -1, 700_001};

  private static final int[] HEADS = {1, Packet.MAX_HEAD, 0, 40, 1500};

  private TestPackets() {}

  public static Packet make(PacketSender sender, int number) {
    byte[] head = bytes(number, HEADS[number % HEADS.length]);
    int length = LENGTHS[number % LENGTHS.length];
    if (length < 0) {
      return Packet.of(head);
    }
    Lease payload = sender.lease(Math.ceilDiv(length, Float.BYTES));
    segment(payload).copyFrom(MemorySegment.ofArray(bytes(~number, length)));
    return new Packet(head, payload, length);
  }

  /** Checks that this is the packet with that number, and closes it. */
  public static void check(Packet packet, int number) {
    try (packet) {
      int length = LENGTHS[number % LENGTHS.length];
      assertThat(packet.head()).isEqualTo(bytes(number, HEADS[number % HEADS.length]));
      assertThat(packet.bytes()).isEqualTo(Math.max(0, length));
      assertThat(packet.payload() == null).isEqualTo(length < 0);
      if (length > 0) {
        MemorySegment expected = MemorySegment.ofArray(bytes(~number, length));
        assertThat(segment(packet.payload()).asSlice(0, length).mismatch(expected))
            .as("the first wrong byte of packet " + number)
            .isEqualTo(-1);
      }
    }
  }

  private static MemorySegment segment(Lease lease) {
    return ((Float32Vector) lease.vector()).segment();
  }

  private static byte[] bytes(int seed, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }
}
