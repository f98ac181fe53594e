package org.estafette.cache;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread of one process make an entry of a cache, while the others wait for it. There are
 * two kinds of lock, which do not see each other. {@link #take} uses Java's, which tells whether
 * the file system has locks at all. {@link #await} uses a {@link Flock}, as Python does.
 */
public final class CacheLock implements AutoCloseable {
  /**
   * Holds only the entries whose lock a thread has or awaits, since a run makes any number of
   * entries.
   */
  private static final ConcurrentHashMap<Path, Threads> THREADS = new ConcurrentHashMap<>();

  private static final Duration POLL = Duration.ofMillis(50);

  /** The lock among the threads of this process. */
  private static final class Threads {
    final ReentrantLock lock = new ReentrantLock();
    private final Path real;
    private int users;

    private Threads(Path real) {
      this.real = real;
    }

    /** The caller has to {@link #leave}. */
    static Threads join(Path entry) throws IOException {
      Path folder = entry.toAbsolutePath().resolveSibling("").toRealPath();
      return THREADS.compute(
          folder.resolve(entry.getFileName()),
          (real, known) -> {
            Threads threads = known == null ? new Threads(real) : known;
            threads.users++;
            return threads;
          });
    }

    void leave() {
      THREADS.computeIfPresent(real, (_, _) -> --users == 0 ? null : this);
    }
  }

  private final Path entry;
  private final Threads threads;
  private final FileChannel channel;
  private final boolean exclusive;
  private final boolean fileExisted;

  private CacheLock(
      Path entry, Threads threads, FileChannel channel, boolean exclusive, boolean fileExisted) {
    this.entry = entry;
    this.threads = threads;
    this.channel = channel;
    this.exclusive = exclusive;
    this.fileExisted = fileExisted;
  }

  /**
   * Waits for the lock. The entry may have been made meanwhile.
   *
   * @param entry in a folder that exists
   * @param waiting called before waiting for another process
   */
  public static CacheLock take(Path entry, Runnable waiting) throws IOException {
    Threads threads = Threads.join(entry);
    threads.lock.lock();
    try {
      boolean existed = Files.exists(file(entry));
      FileChannel channel =
          FileChannel.open(file(entry), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      return new CacheLock(entry, threads, channel, lock(channel, waiting), existed);
    } catch (IOException | RuntimeException e) {
      threads.lock.unlock();
      threads.leave();
      throw e;
    }
  }

  static boolean isTaken(Path entry) {
    try {
      Threads threads = Threads.join(entry);
      try {
        return isTaken(entry, threads.lock);
      } finally {
        threads.leave();
      }
    } catch (IOException noLock) {
      return false;
    }
  }

  private static boolean isTaken(Path entry, ReentrantLock threads) throws IOException {
    // Closing the file would end the lock that this process has on it.
    if (threads.isHeldByCurrentThread() || !threads.tryLock()) {
      return true;
    }
    try (FileChannel channel = FileChannel.open(file(entry), StandardOpenOption.READ)) {
      return channel.tryLock(0, Long.MAX_VALUE, true) == null;
    } finally {
      threads.unlock();
    }
  }

  /**
   * Waits for the lock of a file, and makes the file if need be.
   *
   * @param waiting is called once if somebody else has the lock
   */
  public static Flock await(Path file, Runnable waiting) throws IOException {
    Flock lock = tryFor(file, Duration.ZERO);
    if (lock == null) {
      waiting.run();
    }
    while (lock == null) {
      lock = tryFor(file, Duration.ofMinutes(1));
    }
    return lock;
  }

  /** The same, but it gives up after a while, and then returns null. */
  static @Nullable Flock tryFor(Path file, Duration patience) throws IOException {
    for (long waited = 0; ; ) {
      // Its holder may delete it, so it is made anew each time.
      Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
      Flock lock = Platform.current().files().tryLock(file);
      if (lock != null || waited >= patience.toMillis()) {
        return lock;
      }
      // Most locks are held for a millisecond, and a long pause would slow down every block.
      long pause = Math.clamp(waited / 4, 1, POLL.toMillis());
      waited += pause;
      try {
        Thread.sleep(pause);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
  }

  static Path file(Path entry) {
    return entry.resolveSibling(entry.getFileName() + ".lock");
  }

  private static boolean lock(FileChannel channel, Runnable waiting) {
    try {
      if (channel.tryLock() == null) {
        waiting.run();
        channel.lock();
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** False on file systems without locks, where processes may duplicate the work. */
  public boolean isExclusive() {
    return exclusive;
  }

  /** Whether somebody else has begun to make the entry before. */
  boolean fileExisted() {
    return fileExisted;
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      // Processes that still wait for the lock will find the entry. On Windows they would fail to
      // open a deleted file, so there it stays.
      if (Files.exists(entry) && Platform.current().files().replacesOpenFiles(entry)) {
        Files.deleteIfExists(file(entry));
      }
    } finally {
      threads.lock.unlock();
      threads.leave();
    }
  }
}
