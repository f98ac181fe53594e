package org.estafette.training.process;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.estafette.channel.ShmCheck;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/** Vectors in memory that this process shares with another. */
final class SharedVectors implements AutoCloseable {
  /** Read by the process: parameters, or a delta to add to them. */
  static final int IN = 0;

  /** Written by the process: its parameters. */
  static final int OUT = 1;

  /** Read by the process: parameters to evaluate. Takes memory only when used. */
  static final int EVALUATED = 2;

  static final int COUNT = 3;

  private static final long PAGE = 4096;

  private final SharedFile file;
  private final Arena arena;
  private final Float32Vector[] vectors = new Float32Vector[COUNT];
  private final long stride;

  /** Whether the third vector takes memory. */
  private boolean inUse;

  private Runnable beforeClosing = () -> {};

  private SharedVectors(SharedFile file, Arena arena, MemorySegment memory, long length) {
    this.file = file;
    this.arena = arena;
    this.stride = memory.byteSize() / COUNT;
    for (int i = 0; i < COUNT; i++) {
      vectors[i] = Float32Vector.wrap(memory.asSlice(i * stride, length * Float.BYTES));
    }
  }

  /** Creates zero vectors of that length; a {@link ProcessFailure} if shared memory is short. */
  static SharedVectors create(long length) {
    long stride = (length * Float.BYTES + PAGE - 1) / PAGE * PAGE;
    // A tmpfs that fills up later would kill both processes with SIGBUS.
    ShmCheck space = ShmCheck.of(ShmCheck.sharedMemory(), 2 * stride);
    if (!space.enough()) {
      throw ProcessFailure.lost(
          Texts.format(
              "%s: %.0f MiB free (expected >= %.0f MiB for the parameters that a process and its"
                  + " worker exchange); %s",
              space.place(),
              space.freeBytes() / 1048576.0,
              space.neededBytes() / 1048576.0,
              howToEnlarge(space.place())),
          false);
    }
    Arena arena = Arena.ofShared();
    SharedFile file = new SharedFile(Platform.current(), space.place());
    try (FileChannel channel = file.create()) {
      MemorySegment memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, COUNT * stride, arena);
      return new SharedVectors(file, arena, memory, length);
    } catch (IOException | RuntimeException e) {
      arena.close();
      file.delete();
      throw e instanceof RuntimeException r
          ? r
          : ProcessFailure.lost("cannot share memory with the process: " + e, false);
    }
  }

  private static String howToEnlarge(Path place) {
    return Platform.current().os() == Platform.Os.LINUX
        ? "enlarge it: mount -o remount,size=4g " + place + ", or docker run --shm-size=4g"
        : Platform.current().sharedMemory().howToEnlarge(place);
  }

  Path file() {
    return file.path();
  }

  Float32Vector get(int which) {
    return vectors[which];
  }

  /** The byte offset of each vector in the file. */
  long[] byteOffsets() {
    return new long[] {0, stride, 2 * stride};
  }

  /** The vector {@link #EVALUATED}; null if there is no memory for it. */
  @Nullable Float32Vector evaluated() {
    inUse = inUse || ShmCheck.of(ShmCheck.sharedMemory(), stride).enough();
    return inUse ? vectors[EVALUATED] : null;
  }

  /** Unlinks the file if it can; the memory stays until both processes have unmapped it. */
  void unlink() {
    file.unlink();
  }

  /** Sets what keeps other threads from reading the vectors once their memory is gone. */
  void beforeClosing(Runnable action) {
    beforeClosing = action;
  }

  @Override
  public void close() {
    beforeClosing.run();
    try {
      arena.close();
    } finally {
      file.delete();
    }
  }
}
