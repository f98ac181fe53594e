package org.estafette.channel;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The sender's end of a {@link RingFile}. Reuses space once the reader has consumed the fragment
 * that points to it. Used only by the channel's thread.
 */
final class RingWriter implements AutoCloseable {
  private static final int MAX_CHUNKS = 64;

  private final Path path;
  private final RingFile file;
  private final int maxChunk;

  /** For each chunk in flight: the stream position after its fragment, and its end in the ring. */
  private final long[] streamEnds = new long[MAX_CHUNKS];

  private final long[] ends = new long[MAX_CHUNKS];
  private int first;
  private int count;
  private long written;
  private long free;

  private RingWriter(Path path, RingFile file) {
    this.path = path;
    this.file = file;
    this.free = file.capacity();
    this.maxChunk = (int) (file.capacity() / 8 / RingFile.ALIGNMENT * RingFile.ALIGNMENT);
  }

  /**
   * Returns null if there is no space for a ring; payloads then go through the stream, which is
   * slower.
   */
  static @Nullable RingWriter create(Path directory, int stream, int session, int capacity) {
    Path path = RingFile.path(directory, stream, session);
    try {
      return new RingWriter(path, RingFile.create(path, capacity));
    } catch (IOException e) {
      ChannelLog.LOG.warn(
          "cannot create a ring of {} bytes for stream {}: {}; its payloads take the slower path"
              + " through the stream",
          capacity,
          path.getFileName(),
          e.toString());
      return null;
    }
  }

  /**
   * Number of contiguous bytes that can be written now, at most {@code wanted}; 0 if the ring is
   * full.
   */
  int room(int wanted) {
    long consumed = file.consumed();
    while (count > 0 && streamEnds[first] <= consumed) {
      free = file.capacity() - (written - ends[first]);
      first = (first + 1) % MAX_CHUNKS;
      count--;
    }
    if (count == MAX_CHUNKS) {
      return 0;
    }
    long toTheEnd = file.capacity() - written % file.capacity();
    int chunk = (int) Math.min(Math.min(wanted, maxChunk), toTheEnd);
    return free >= chunk ? chunk : 0;
  }

  /** Ring position of the next chunk, as used in pointers. */
  long position() {
    return written;
  }

  long address() {
    return file.address() + written % file.capacity();
  }

  /**
   * Reserves the chunk just written at {@link #position}, whose fragment ends at {@code
   * streamPosition}.
   */
  void put(int bytes, long streamPosition) {
    long aligned = (bytes + RingFile.ALIGNMENT - 1L) / RingFile.ALIGNMENT * RingFile.ALIGNMENT;
    written += aligned;
    free -= aligned;
    int last = (first + count) % MAX_CHUNKS;
    streamEnds[last] = streamPosition;
    ends[last] = written;
    count++;
  }

  @Override
  public void close() {
    file.close();
    RingFile.delete(path, true);
  }
}
