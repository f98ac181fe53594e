package org.estafette.training.transport;

import java.nio.ByteBuffer;
import java.util.List;
import org.estafette.algorithm.Packet;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.Lease;
import org.estafette.training.transport.PacketFrames.Kind;
import org.estafette.training.transport.PacketFrames.Meta;

/**
 * The frames of packets that a guest's host sends to the coordinator's port: they are delivered
 * within their limits, forwarded or dropped, and every vector is given back.
 */
public final class PacketFuzz {
  private static final Endpoint HERE = new Endpoint("fuzz", "", 1, null);
  private static final int ROOM = 1 << 20;
  private static final int BEFORE_META = 2 + Long.BYTES + 1;

  private PacketFuzz() {}

  /** Frames: destination, bytes of payload, sequence number, length of the metadata, and that. */
  public static void fuzzerTestOneInput(byte[] data) {
    read(data);
  }

  /** Returns how many packets have arrived. */
  private static int read(byte[] data) {
    Node node = new Node();
    PacketPort port =
        new PacketPort(1, node, PacketPort.Patience.DEFAULT, new MemoryBudget(ROOM, ROOM, ROOM));
    PacketEnd end = port.coordinator(Runnable::run, node);
    end.update(
        3,
        List.of(
            new PacketPeer(1, HERE.withGuest(1), null),
            new PacketPeer(2, HERE.withGuest(2), null)));
    end.open();
    for (int i = 0; i < 3; i++) {
      end.send(1, new Packet(new byte[1], end.lease(1), 4)); // Something to acknowledge.
    }
    for (ByteBuffer in = ByteBuffer.wrap(data); in.remaining() >= BEFORE_META; ) {
      int to = in.get() & 3;
      int bytes = Byte.toUnsignedInt(in.get());
      FrameHeader header = PacketFrames.header(1, 1, to, in.getLong());
      byte[] meta = new byte[Math.min(Byte.toUnsignedInt(in.get()), in.remaining())];
      in.get(meta);
      port.received(header, ByteBuffer.wrap(meta), port.lease(bytes), bytes);
    }
    port.close();
    if (port.leased() != 0) {
      throw new IllegalStateException("leases out: " + port.leased());
    }
    return node.arrived;
  }

  private static final class Node implements PacketPort.Way, PacketEnd.Receiver {
    private int arrived;

    @Override
    public Endpoint endpoint() {
      return HERE;
    }

    @Override
    public boolean handsOver() {
      return true;
    }

    @Override
    public void send(
        Endpoint to,
        FrameHeader header,
        byte[] meta,
        Lease payload,
        long bytes,
        SendCallback done,
        boolean own) {
      if (to.guest() == 0) {
        throw new IllegalStateException("a frame for no live host: " + header);
      }
      payload.close();
      done.done(SendOutcome.SENT, "");
    }

    @Override
    public void packet(int from, Packet packet) {
      arrived++;
      long room = packet.payload() == null ? 0 : Float.BYTES * packet.payload().vector().length();
      if (packet.bytes() < 0 || packet.bytes() > Math.min(room, ROOM)) {
        throw new IllegalStateException(packet.bytes() + " bytes in " + room);
      }
      packet.close();
    }

    @Override
    public void unreachable(int host) {}
  }

  /** Three packets, one of them in frames out of order; and every other kind of frame. */
  public static List<byte[]> seeds() {
    ByteBuffer out = ByteBuffer.allocate(9 * (BEFORE_META + 19));
    frame(out, 0, 0, Kind.GREETING, 0, 0);
    frame(out, 0, 2, Kind.MORE, 0, 100);
    frame(out, 0, 1, Kind.FIRST, 300, 200);
    frame(out, 0, 3, Kind.FIRST, PacketFrames.NO_PAYLOAD, 0);
    frame(out, 0, 4, Kind.FIRST, 9, 9);
    frame(out, 0, 5, Kind.PROBE, 0, 9);
    frame(out, 0, 0, Kind.POLL, 0, 0);
    frame(out, 0, 1, Kind.ACK, 2, 0);
    frame(out, 2, 0, Kind.FIRST, 9, 9);
    if (read(out.array()) != 3) {
      throw new IllegalStateException("the format has changed, and this target must follow");
    }
    return List.of(out.array());
  }

  private static void frame(
      ByteBuffer out, int to, long sequence, Kind kind, long value, int bytes) {
    byte[] meta = new Meta(kind, false, 2, value, new byte[1]).write();
    out.put((byte) to).put((byte) bytes).putLong(sequence).put((byte) meta.length).put(meta);
  }
}
