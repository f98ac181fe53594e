package org.estafette.actor.gateway;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.estafette.actor.https.MessageSocket;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.FrameHeader;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a guest's socket for tensors: frames are taken, passed over or refused, nothing
 * is written beyond a vector, and every vector is given back.
 */
public final class GuestFrameFuzz {
  private static final int MAX_BYTES = 2 * FrameWriter.PIECE;
  private static final VectorPool POOL =
      VectorPool.unbounded("fuzz", Precision.FLOAT32, MAX_BYTES / Float.BYTES);

  /** Bits of the byte before each message. */
  private static final int WHOLE_PIECE = 1;

  private static final int WITH_CHECKSUM = 2;

  private GuestFrameFuzz() {}

  /** Messages: each a byte of flags, its length in one byte, and so many bytes. */
  public static void fuzzerTestOneInput(byte[] data) throws IOException, InterruptedException {
    read(data);
  }

  /** Returns how many frames have arrived. */
  private static int read(byte[] data) throws IOException, InterruptedException {
    Listener listener = new Listener();
    Messages messages = new Messages(ByteBuffer.wrap(data));
    FrameReader reader =
        new FrameReader(
            messages,
            (header, bytes) -> {
              if (bytes > MAX_BYTES) {
                throw new ProtocolException("too long");
              }
              return header.run() == 0 ? null : listener;
            });
    try {
      while (true) {
        messages.checksum.reset();
        reader.read();
      }
    } catch (ProtocolException | EOFException ended) {
      if (POOL.outstanding() != 0) {
        throw new IllegalStateException("leases out: " + POOL, ended);
      }
      return listener.arrived;
    }
  }

  private static final class Messages implements MessageSocket {
    private final ByteBuffer in;
    private final CRC32C checksum = new CRC32C();

    Messages(ByteBuffer in) {
      this.in = in;
    }

    @Override
    public ByteBuffer receive() throws EOFException {
      if (in.remaining() < 2) {
        throw new EOFException();
      }
      int flags = in.get();
      byte[] given = new byte[Math.min(Byte.toUnsignedInt(in.get()), in.remaining())];
      in.get(given);
      byte[] bytes = (flags & WHOLE_PIECE) == 0 ? given : Arrays.copyOf(given, FrameWriter.PIECE);
      checksum.update(bytes);
      return (flags & WITH_CHECKSUM) == 0
          ? ByteBuffer.wrap(bytes)
          : ByteBuffer.allocate(bytes.length + Integer.BYTES)
              .put(bytes)
              .putInt((int) checksum.getValue())
              .flip();
    }

    @Override
    public void send(ByteBuffer message) {
      throw new IllegalStateException("a reader does not send");
    }

    @Override
    public void close() {}
  }

  private static final class Listener implements ChannelListener {
    private int arrived;

    @Override
    public Lease lease(FrameHeader header, long bytes) {
      return POOL.lease();
    }

    @Override
    public void received(FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long bytes) {
      arrived++;
      payload.close();
    }

    @Override
    public void channelLost(String why, @Nullable Throwable cause) {
      throw new IllegalStateException(why, cause);
    }
  }

  /** A heartbeat and a frame: without payload, with part of a piece, and with several pieces. */
  public static List<byte[]> seeds() {
    List<byte[]> seeds =
        List.of(
            frame(0, WITH_CHECKSUM, 0),
            frame(2, WITH_CHECKSUM, 2, 7, 7),
            frame(FrameWriter.PIECE + 1, WHOLE_PIECE, 0, WITH_CHECKSUM, 1, 7),
            frame(MAX_BYTES, WHOLE_PIECE, 0, WHOLE_PIECE | WITH_CHECKSUM, 0));
    try {
      for (byte[] seed : seeds) {
        if (read(seed) != 1) {
          throw new IllegalStateException("the format has changed, and this target must follow");
        }
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return seeds;
  }

  private static byte[] frame(long bytes, int... pieces) {
    int first = FrameWriter.HEADER_BYTES + 1;
    ByteBuffer out = ByteBuffer.allocate(4 + first + pieces.length);
    out.putShort((short) 0).put((byte) 0).put((byte) first);
    out.putLong(1).putLong(2).putLong(3).putLong(4).putLong(5).putLong(bytes).put((byte) 6);
    for (int value : pieces) {
      out.put((byte) value);
    }
    return out.array();
  }
}
