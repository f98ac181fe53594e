package org.estafette.channel;

import java.io.IOException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The receiver's end of a {@link RingFile}, opened when the first fragment points into it. Checks
 * that pointers stay within the ring; the data itself is covered by the frame's checksum.
 */
final class RingReader implements AutoCloseable {
  private final @Nullable Path path;
  private @Nullable RingFile file;
  private boolean failed;

  /**
   * @param path the ring's path; null for a stream over UDP
   */
  RingReader(@Nullable Path path) {
    this.path = path;
  }

  /** The address that the pointer at {@code at} refers to; 0 if the pointer is invalid. */
  long address(DirectBuffer buffer, int at) {
    RingFile ring = file();
    if (ring == null) {
      return 0;
    }
    long position = buffer.getLong(at + FrameFormat.RING_POSITION_AT, FrameFormat.ORDER);
    int length = length(buffer, at);
    long start = position % ring.capacity();
    boolean right =
        buffer.getInt(at + FrameFormat.RING_CHECK_AT, FrameFormat.ORDER)
            == FrameFormat.pointerCheck(position, length);
    boolean inside = position >= 0 && length > 0 && length <= ring.capacity() - start;
    return right && inside ? ring.address() + start : 0;
  }

  static int length(DirectBuffer buffer, int at) {
    return buffer.getInt(at + FrameFormat.RING_LENGTH_AT, FrameFormat.ORDER);
  }

  /** Whether any fragment has pointed into the ring. */
  boolean inUse() {
    return file != null;
  }

  void consumed(long streamPosition) {
    if (file != null) {
      file.consumed(streamPosition);
    }
  }

  private @Nullable RingFile file() {
    if (file == null && !failed && path != null) {
      try {
        file = RingFile.open(path);
      } catch (IOException e) {
        failed = true; // Logged once; each frame that needs the ring is refused and counted.
        ChannelLog.LOG.warn("cannot open the ring of a stream: {}", e.toString());
      }
    }
    return file;
  }

  @Override
  public void close() {
    if (file != null && path != null) {
      file.close();
      file = null;
      RingFile.delete(path, false);
    }
    failed = true;
  }
}
