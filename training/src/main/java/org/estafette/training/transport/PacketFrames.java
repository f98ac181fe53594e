package org.estafette.training.transport;

import java.nio.ByteBuffer;
import org.estafette.algorithm.Packet;
import org.estafette.channel.FrameHeader;
import org.jspecify.annotations.Nullable;

/**
 * The frames that carry packets between hosts. Their header names the hosts, with addresses that no
 * participant has, and their metadata is a {@link Meta}.
 */
public final class PacketFrames {
  /** The longest payload of a packet. */
  public static final int MAX_PACKET_BYTES = 256 << 20;

  /** The longest payload of a frame: a second on a link of 1 Mbit/s. */
  public static final int MAX_BYTES = 128 << 10;

  private static final int FIXED_BYTES = 2 + 2 * Long.BYTES;

  /** The longest metadata. */
  public static final int MAX_META_BYTES = FIXED_BYTES + Packet.MAX_HEAD;

  /** Frames that may be under way on a link; an acknowledgement has a bit for each. */
  static final int WINDOW = Long.SIZE;

  /** The length of a packet without payload. */
  static final long NO_PAYLOAD = -1;

  static final byte[] NO_HEAD = {};

  private static final long FIRST_ADDRESS = 1L << 40;
  private static final Kind[] KINDS = Kind.values();

  /**
   * Sent as ordinals, so new ones go last. Those before {@link #POLL} are numbered and repeated.
   */
  enum Kind {
    /** Begins a packet. */
    FIRST,
    /** Continues its payload. */
    MORE,
    /** A host's first frame to the coordinator. */
    GREETING,
    /** Is only acknowledged, to measure the link. */
    PROBE,
    /** Asks for an acknowledgement. */
    POLL,
    /** Says that all frames before the header's sequence number have been taken. */
    ACK
  }

  /**
   * What a frame says.
   *
   * @param relayed whether it goes through the coordinator although there is a direct way
   * @param transmission counts what the sender has put on the link; an acknowledgement repeats that
   *     of the frame that it answers
   * @param value of a first frame, the length of the packet's payload; of an acknowledgement, a bit
   *     for each further frame that has arrived
   */
  @SuppressWarnings("ArrayRecordComponent") // They are never compared.
  record Meta(Kind kind, boolean relayed, long transmission, long value, byte[] head) {
    byte[] write() {
      return ByteBuffer.allocate(FIXED_BYTES + head.length)
          .put((byte) kind.ordinal())
          .put((byte) (relayed ? 1 : 0))
          .putLong(transmission)
          .putLong(value)
          .put(head)
          .array();
    }

    /** Null if it is malformed. */
    static @Nullable Meta read(ByteBuffer bytes) {
      if (bytes.remaining() < FIXED_BYTES || bytes.remaining() > MAX_META_BYTES) {
        return null;
      }
      int kind = Byte.toUnsignedInt(bytes.get());
      boolean relayed = bytes.get() != 0;
      long transmission = bytes.getLong();
      long value = bytes.getLong();
      if (kind >= KINDS.length
          || (KINDS[kind] == Kind.FIRST && (value < NO_PAYLOAD || value > MAX_PACKET_BYTES))) {
        return null;
      }
      byte[] head = new byte[bytes.remaining()];
      bytes.get(head);
      return new Meta(KINDS[kind], relayed, transmission, value, head);
    }
  }

  private PacketFrames() {}

  /** Whether a frame is for a host, and not for a participant. */
  public static boolean is(FrameHeader header) {
    return host(header.destination()) >= 0;
  }

  /** The host that has this address; negative if none can. */
  public static int host(long address) {
    return address >= FIRST_ADDRESS && address - FIRST_ADDRESS <= Integer.MAX_VALUE
        ? (int) (address - FIRST_ADDRESS)
        : -1;
  }

  /** The header of a frame between two hosts. */
  public static FrameHeader header(long run, int from, int to, long sequence) {
    return new FrameHeader(run, FIRST_ADDRESS + from, 0, sequence, FIRST_ADDRESS + to);
  }
}
