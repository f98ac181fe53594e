package org.estafette.actor.gateway;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.estafette.actor.https.MessageSocket;
import org.estafette.channel.FrameHeader;
import org.estafette.memory.Float32Vector;
import org.estafette.training.transport.Frame;

/**
 * Writes frames to a socket. A frame is one message with its header, the length of its payload and
 * its metadata, and then the payload in messages of {@link #PIECE} bytes. The last of these ends
 * with the CRC-32C of all before, because TLS may end at a proxy. Between frames, an empty message
 * is a heartbeat.
 */
final class FrameWriter {
  /** Small enough that a slow link shows progress, and large enough to cost little. */
  static final int PIECE = 64 << 10;

  static final int HEADER_BYTES = 6 * Long.BYTES;

  private final MessageSocket socket;
  private final ByteBuffer buffer = ByteBuffer.allocate(PIECE + Integer.BYTES);
  private final CRC32C checksum = new CRC32C();

  public FrameWriter(MessageSocket socket) {
    this.socket = socket;
  }

  void heartbeat() throws IOException {
    socket.send(buffer.clear().flip());
  }

  /** Writes a frame, which the caller must then finish. */
  void write(Frame frame) throws IOException {
    FrameHeader h = frame.header();
    checksum.reset();
    buffer.clear().putLong(h.run()).putLong(h.sender()).putLong(h.incarnation());
    buffer.putLong(h.sequence()).putLong(h.destination()).putLong(frame.bytes()).put(frame.meta());
    checksum.update(buffer.array(), 0, buffer.position());
    damage(frame, 0, HEADER_BYTES, frame.meta().length);
    socket.send(buffer.flip());
    MemorySegment payload = ((Float32Vector) frame.payload().vector()).segment();
    long at = 0;
    do {
      int length = (int) Math.min(PIECE, frame.bytes() - at);
      MemorySegment.copy(payload, ValueLayout.JAVA_BYTE, at, buffer.array(), 0, length);
      checksum.update(buffer.array(), 0, length);
      damage(frame, frame.meta().length + at, 0, length);
      at += length;
      buffer.clear().position(length);
      if (at == frame.bytes()) {
        buffer.putInt((int) checksum.getValue());
      }
      socket.send(buffer.flip());
      frame.done().progressed(length);
    } while (at < frame.bytes());
  }

  /**
   * Flips the frame's bit if it lies in the part of its body that the buffer holds at an offset.
   */
  private void damage(Frame frame, long inBody, int offset, int length) {
    long index = Math.floorDiv(frame.flippedBit(), 8) - inBody;
    if (index >= 0 && index < length) {
      buffer.array()[offset + (int) index] ^= (byte) (1 << (frame.flippedBit() % 8));
    }
  }
}
