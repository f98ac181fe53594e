package org.estafette.actor.worker;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.estafette.algorithm.codec.PersistentMemory;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ShmCheck;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a worker's error-feedback buffer in a shared-memory file. It outlives the worker's process,
 * but not the machine, and is found by the next worker with the same key.
 */
public final class ErrorFeedbackFile implements PersistentMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorFeedbackFile.class);
  private static final String NEW = ".new";

  /** Files of other runs are deleted once they are this old and their worker is dead. */
  private static final Duration MAX_AGE = Duration.ofHours(1);

  private final long run;
  private final String key;
  private final Path file;
  private final Path pending;

  /** Holds the lock that tells others that the worker is alive. */
  private @Nullable FileChannel channel;

  /**
   * @param run number of the run
   * @param key of the worker
   */
  ErrorFeedbackFile(long run, String key) {
    this.run = run;
    this.key = key;
    this.file = path(prefix(run) + key);
    this.pending = file.resolveSibling(file.getFileName() + NEW);
  }

  private static String prefix(long run) {
    return Long.toHexString(run) + "-";
  }

  private static Path path(String name) {
    return ChannelConfig.directoryFor("errors-" + name);
  }

  @Override
  public @Nullable MemorySegment previous() {
    try {
      if (!owned(file)) {
        return null;
      }
      LOG.info("{}: restoring its predecessor's error-feedback buffer", key);
      try (FileChannel old = FileChannel.open(file, StandardOpenOption.READ)) {
        if (Platform.current().files().replacesOpenFiles(file)) {
          return old.map(FileChannel.MapMode.READ_ONLY, 0, old.size(), Arena.ofAuto());
        }
        try (Arena briefly = Arena.ofConfined()) { // Or publish() could not replace the file.
          MemorySegment mapped = old.map(FileChannel.MapMode.READ_ONLY, 0, old.size(), briefly);
          return Arena.ofAuto().allocate(mapped.byteSize(), 64).copyFrom(mapped);
        }
      }
    } catch (NoSuchFileException e) {
      return null;
    } catch (IOException e) {
      LOG.warn("{}: its predecessor's error-feedback buffer is lost: {}", key, e.toString());
      return null;
    }
  }

  /** Other users can create files in the same directory. */
  private static boolean owned(Path path) throws IOException {
    return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
        && Platform.current().ownerOnly().isOwn(path);
  }

  @Override
  public @Nullable MemorySegment allocate(long bytes) {
    deleteOld();
    ShmCheck space = ShmCheck.of(ShmCheck.sharedMemory(), bytes);
    String why =
        String.format(
            Locale.ROOT,
            "%s has %.0f MiB free (expected >= %.0f MiB)",
            space.place(),
            space.freeBytes() / 1048576.0,
            bytes / 1048576.0);
    if (space.enough()) {
      try {
        return create(bytes);
      } catch (IOException e) {
        why = e.toString();
        delete(pending);
        closeChannel();
      }
    }
    LOG.warn("{}: the error-feedback buffer will not survive a crash: {}", key, why);
    return null;
  }

  /** Preallocates the file: running out of space in a mapping would kill the process. */
  private MemorySegment create(long bytes) throws IOException {
    Files.deleteIfExists(pending); // A predecessor that is only frozen may still use its memory.
    FileChannel to =
        Platform.current()
            .ownerOnly()
            .createFile(pending, StandardOpenOption.READ, StandardOpenOption.WRITE);
    channel = to;
    to.lock();
    ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(bytes, 1 << 20));
    for (long left = bytes; left > 0; left -= zeros.position()) {
      zeros.clear().limit((int) Math.min(left, zeros.capacity()));
      while (zeros.hasRemaining()) {
        to.write(zeros);
      }
    }
    return to.map(FileChannel.MapMode.READ_WRITE, 0, bytes, Arena.ofAuto());
  }

  @Override
  public void publish() {
    try {
      Platform.current().files().replace(pending, file);
    } catch (IOException e) {
      LOG.warn("{}: the error-feedback buffer will not survive a crash: {}", key, e.toString());
    }
  }

  /** Deletes the file when no successor will need it. */
  void delete() {
    delete(pending);
    delete(file);
    closeChannel();
  }

  private void closeChannel() {
    try (FileChannel open = channel) {
      channel = null;
    } catch (IOException e) {
      LOG.debug("cannot close {}: {}", file, e.toString());
    }
  }

  /** Deletes the files that a finished run's dead workers left on this machine. */
  public static void delete(long run) {
    for (Path old : files(prefix(run))) {
      delete(old);
    }
  }

  /**
   * Deletes the files of all dead workers. Only a process without workers may call this, because
   * looking at a lock that it holds itself would release it.
   */
  public static void deleteOrphans() {
    files("").stream().filter(ErrorFeedbackFile::isOrphan).forEach(ErrorFeedbackFile::delete);
  }

  /** Deletes the files of a node that has lost its run, and does not come back. */
  public static void deleteOfNode(long run, String key) {
    Pattern ofWorker =
        Pattern.compile(
            Pattern.quote(path(prefix(run) + key).toString())
                + "(-[0-9]+)?("
                + Pattern.quote(NEW)
                + ")?");
    files(prefix(run)).stream()
        .filter(file -> ofWorker.matcher(file.toString()).matches())
        .forEach(ErrorFeedbackFile::delete);
  }

  private void deleteOld() {
    Path own = path(prefix(run));
    for (Path old : files("")) {
      if (!old.getFileName().toString().startsWith(own.getFileName().toString())
          && System.currentTimeMillis() - old.toFile().lastModified() > MAX_AGE.toMillis()
          && isOrphan(old)) {
        delete(old);
      }
    }
  }

  private static boolean isOrphan(Path old) {
    try (FileChannel opened = FileChannel.open(old, StandardOpenOption.WRITE);
        FileLock lock = opened.tryLock()) {
      return lock != null;
    } catch (IOException | OverlappingFileLockException e) {
      return false;
    }
  }

  /** This user's files whose names start with the prefix. */
  private static List<Path> files(String prefix) {
    Path first = path(prefix);
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(first.getParent(), first.getFileName() + "*")) {
      for (Path each : all) {
        if (owned(each)) {
          found.add(each);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("cannot look for {}*: {}", first, e.toString());
    }
    return found;
  }

  private static void delete(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.debug("cannot delete {}: {}", path, e.toString());
    }
  }
}
