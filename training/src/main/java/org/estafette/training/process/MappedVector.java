package org.estafette.training.process;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Predicate;
import org.estafette.channel.ShmCheck;
import org.estafette.memory.Float32Vector;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/** A vector that an {@link EngineProcess} has mapped too, so that it need not pass the socket. */
public final class MappedVector implements AutoCloseable {
  /** Shared memory that is left to the tensor channel, which cannot do without it. */
  private static final long RESERVE = 1L << 30;

  private final SharedFile file;
  private final Arena arena = Arena.ofShared();
  private @Nullable Float32Vector vector;

  private MappedVector(SharedFile file) {
    this.file = file;
  }

  /**
   * A vector of zeros; null if shared memory is scarce, or either side cannot map it.
   *
   * @param other has the other process map a file, and tells whether it could
   */
  public static @Nullable MappedVector create(long length, Predicate<Path> other) {
    MappedVector made = reserve(length * Float.BYTES);
    if (made == null) {
      return null;
    }
    boolean shared = false;
    try {
      shared = other.test(made.file.path());
      made.file.unlink();
      return shared ? made : null;
    } finally {
      if (!shared) {
        made.close();
      }
    }
  }

  /** Takes the pages at once, so that the next worker sees what is left. */
  private static synchronized @Nullable MappedVector reserve(long bytes) {
    ShmCheck space = ShmCheck.of(ShmCheck.sharedMemory(), 2 * bytes + RESERVE);
    if (!space.enough()) {
      return null;
    }
    MappedVector made = new MappedVector(new SharedFile(Platform.current(), space.place()));
    try (FileChannel channel = made.file.create()) {
      made.vector =
          Float32Vector.wrap(
              channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes, made.arena).fill((byte) 0));
      return made;
    } catch (IOException | InternalError e) { // The latter if another process took the pages.
      made.close();
      return null;
    }
  }

  /** Valid until {@link #close}. */
  public Float32Vector vector() {
    return Objects.requireNonNull(vector);
  }

  @Override
  public void close() {
    try {
      arena.close();
    } finally {
      file.delete();
    }
  }
}
