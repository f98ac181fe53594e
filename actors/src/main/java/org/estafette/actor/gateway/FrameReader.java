package org.estafette.actor.gateway;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.estafette.actor.https.MessageSocket;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.DropReason;
import org.estafette.channel.FrameHeader;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.estafette.training.transport.PacketFrames;
import org.estafette.training.wire.UpdateCodec;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link FrameWriter} writes, straight into leased vectors. */
final class FrameReader {
  private static final Duration POLL = Duration.ofMillis(2);
  private static final long LEASE_TIMEOUT = TimeUnit.SECONDS.toNanos(60);
  private static final long LONG_FRAME = TimeUnit.SECONDS.toNanos(1);

  private static final int MAX_META_BYTES =
      Math.max(UpdateCodec.MAX_BYTES, PacketFrames.MAX_META_BYTES);

  private final MessageSocket socket;
  private final Receiver receiver;
  private final CRC32C checksum = new CRC32C();

  @FunctionalInterface
  public interface Receiver {
    /**
     * Where a frame goes; null to pass over it, as when its worker has just left.
     *
     * @param bytes of its payload
     * @throws ProtocolException if it must not have been sent
     */
    @Nullable ChannelListener of(FrameHeader header, long bytes) throws ProtocolException;
  }

  public FrameReader(MessageSocket socket, Receiver receiver) {
    this.socket = socket;
    this.receiver = receiver;
  }

  /**
   * Reads one frame or heartbeat. While no vector is free it does not read on, which holds the
   * sender back.
   *
   * @throws ProtocolException if the messages are no frame; the socket is then of no use
   */
  public void read() throws IOException, InterruptedException {
    ByteBuffer first = socket.receive();
    if (!first.hasRemaining()) {
      return;
    }
    int metaBytes = first.remaining() - FrameWriter.HEADER_BYTES;
    if (metaBytes < 0 || metaBytes > MAX_META_BYTES) {
      throw new ProtocolException(
          Texts.format(
              "a frame begins with %s bytes (expected %s to %s)",
              first.remaining(),
              FrameWriter.HEADER_BYTES,
              FrameWriter.HEADER_BYTES + MAX_META_BYTES));
    }
    checksum.reset();
    checksum.update(first.duplicate());
    FrameHeader header =
        new FrameHeader(
            first.getLong(), first.getLong(), first.getLong(), first.getLong(), first.getLong());
    long bytes = first.getLong();
    byte[] meta = new byte[metaBytes];
    first.get(meta);
    if (bytes < 0) {
      throw new ProtocolException("a frame has a payload of " + bytes + " bytes");
    }
    ChannelListener listener = receiver.of(header, bytes);
    Lease lease = listener == null ? null : lease(listener, header, bytes);
    if (listener == null || lease == null) {
      for (long at = 0; at == 0 || at < bytes; at += FrameWriter.PIECE) {
        piece(bytes - at);
      }
    } else {
      deliver(listener, header, meta, lease, bytes);
    }
  }

  private static @Nullable Lease lease(ChannelListener listener, FrameHeader header, long bytes)
      throws InterruptedException {
    long began = System.nanoTime();
    Lease lease;
    while ((lease = listener.lease(header, bytes)) == null) {
      if (System.nanoTime() - began > LEASE_TIMEOUT && !listener.waitsForTurn(header)) {
        listener.refused(header, DropReason.POOL_EXHAUSTED, "");
        return null;
      }
      Thread.sleep(POLL);
    }
    return lease;
  }

  private void deliver(
      ChannelListener listener, FrameHeader header, byte[] meta, Lease lease, long bytes)
      throws IOException {
    boolean intact;
    try {
      intact = fill(listener, header, ((Float32Vector) lease.vector()).segment(), bytes);
    } catch (IOException | RuntimeException e) {
      lease.close();
      listener.refused(header, DropReason.ABANDONED, "");
      throw e;
    }
    if (intact) {
      listener.received(header, ByteBuffer.wrap(meta), lease, bytes);
    } else {
      lease.close();
      listener.refused(header, DropReason.WRONG_CHECKSUM, "");
    }
  }

  /** Reads the payload, and returns whether the checksum is right. */
  private boolean fill(ChannelListener listener, FrameHeader header, MemorySegment into, long bytes)
      throws IOException {
    long began = System.nanoTime();
    long at = 0;
    while (true) {
      ByteBuffer piece = piece(bytes - at);
      int length = (int) Math.min(FrameWriter.PIECE, bytes - at);
      ByteBuffer values = piece.slice(piece.position(), length);
      MemorySegment.copy(MemorySegment.ofBuffer(values), 0, into, at, length);
      checksum.update(values);
      at += length;
      listener.progressed(header, length);
      long nanos = System.nanoTime() - began;
      if (at == bytes) {
        listener.measured(header, bytes, nanos);
        return piece.getInt(piece.position() + length) == (int) checksum.getValue();
      }
      if (nanos > LONG_FRAME) {
        listener.arriving(header);
      }
    }
  }

  /** Only whole pieces pass, so a sender cannot keep a vector by sending a byte now and then. */
  private ByteBuffer piece(long left) throws IOException {
    ByteBuffer piece = socket.receive();
    long expected = left > FrameWriter.PIECE ? FrameWriter.PIECE : left + Integer.BYTES;
    if (piece.remaining() != expected) {
      throw new ProtocolException(
          "a piece of a frame has " + piece.remaining() + " bytes (expected " + expected + ")");
    }
    return piece;
  }
}
