package org.estafette.channel;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;

/**
 * A ring buffer in shared memory for the payloads of a stream between two processes on one machine.
 * Aeron's media driver zeroes its own log buffers before reusing them, with narrow stores that
 * stall on every cache line still owned by the reader's core; here each byte is written only once.
 * The stream carries pointers into the ring.
 *
 * <pre>
 *    0 magic       long
 *    8 capacity    long     of the data, a multiple of 64
 *   64 consumed    long     stream position up to which the reader has consumed all fragments
 * 4096 data
 * </pre>
 *
 * <p>The file is in the media driver's directory and is deleted with it at the latest.
 */
final class RingFile implements AutoCloseable {
  static final int ALIGNMENT = 64;
  static final int DATA_AT = 4096;
  private static final long MAGIC = 0x474E_4952_4654_5345L; // "ESTFRING"
  private static final int CAPACITY_AT = 8;
  private static final int CONSUMED_AT = 64;
  private static final VarHandle LONGS = ValueLayout.JAVA_LONG.varHandle();

  private final Arena arena;
  private final MemorySegment memory;

  private RingFile(Arena arena, MemorySegment memory) {
    this.arena = arena;
    this.memory = memory;
  }

  static Path path(Path directory, int stream, int session) {
    return directory.resolve("ring-" + stream + "-" + Integer.toHexString(session));
  }

  static long bytes(long capacity) {
    return capacity == 0 ? 0 : DATA_AT + capacity;
  }

  /**
   * Creates the file. Writes all of it, so that a full file system is an error now and not a SIGBUS
   * later.
   */
  static RingFile create(Path path, int capacity) throws IOException {
    FileChannel opened =
        FileChannel.open(
            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try (FileChannel file = opened) {
      ByteBuffer zeros = ByteBuffer.allocateDirect((int) bytes(capacity));
      while (zeros.hasRemaining()) {
        file.write(zeros);
      }
      RingFile ring = map(file);
      ring.memory.set(ValueLayout.JAVA_LONG, CAPACITY_AT, capacity);
      LONGS.setRelease(ring.memory, 0L, MAGIC);
      return ring;
    } catch (IOException e) {
      Files.deleteIfExists(path);
      throw e;
    }
  }

  static RingFile open(Path path) throws IOException {
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (file.size() < DATA_AT + ALIGNMENT) {
        throw new IOException(path + ": " + file.size() + " bytes (expected a ring)");
      }
      RingFile ring = map(file);
      long magic = (long) LONGS.getAcquire(ring.memory, 0L);
      long capacity = ring.memory.get(ValueLayout.JAVA_LONG, CAPACITY_AT);
      if (magic != MAGIC || capacity != ring.capacity()) {
        ring.close();
        throw new IOException(
            Texts.format(
                "%s: magic=%x, capacity=%d (expected %x, %d)",
                path, magic, capacity, MAGIC, file.size() - DATA_AT));
      }
      return ring;
    }
  }

  /**
   * Deletes the file after one end has closed it. Where a mapped file cannot be deleted, both ends
   * try, and the later one succeeds.
   */
  static void delete(Path path, boolean writer) {
    boolean whileMapped = Platform.current().files().replacesOpenFiles(path);
    try {
      if (writer || !whileMapped) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      if (whileMapped) {
        ChannelLog.LOG.warn("cannot delete {}: {}", path, e.toString());
      }
    }
  }

  private static RingFile map(FileChannel file) throws IOException {
    Arena arena = Arena.ofShared();
    try {
      return new RingFile(arena, file.map(FileChannel.MapMode.READ_WRITE, 0, file.size(), arena));
    } catch (IOException | RuntimeException e) {
      arena.close();
      throw e;
    }
  }

  long capacity() {
    return memory.byteSize() - DATA_AT;
  }

  long address() {
    return memory.address() + DATA_AT;
  }

  /**
   * Called by the reader when all fragments up to this position of the stream have been consumed.
   */
  void consumed(long streamPosition) {
    LONGS.setRelease(memory, (long) CONSUMED_AT, streamPosition);
  }

  long consumed() {
    return (long) LONGS.getAcquire(memory, (long) CONSUMED_AT);
  }

  @Override
  public void close() {
    arena.close();
  }
}
