package org.estafette.channel;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.estafette.platform.Platform;

/**
 * Finds and deletes directories that killed media drivers left in shared memory. A directory is
 * stale if its name and owner are those of this user's nodes, it is older than {@link #MIN_AGE},
 * and its lock file exists but is not held. The kernel releases the lock when a process dies, but
 * not while it is suspended. The driver's heartbeat cannot tell the two apart, and reading it
 * blocks if the driver was killed during startup. Directories of other users and directories
 * without a lock file are never touched.
 */
public final class StaleDirectories {
  private static final Duration MIN_AGE = Duration.ofSeconds(15);
  private static final String LOCK = ".lock";

  private StaleDirectories() {}

  /** The stale directories in a folder, including those of which only the lock file is left. */
  public static List<Path> find(Path parent) {
    String ours = ChannelConfig.directoryFor("").getFileName().toString();
    List<Path> stale = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, ours + "*")) {
      for (Path entry : all) {
        Path directory = directory(entry);
        if (isStale(entry, directory)) {
          stale.add(directory);
        }
      }
    } catch (IOException e) {
      ChannelLog.LOG.debug("cannot list {}: {}", parent, e.toString());
    }
    return stale.stream().distinct().sorted().toList();
  }

  private static Path directory(Path entry) {
    String name = entry.getFileName().toString();
    return name.endsWith(LOCK)
        ? entry.resolveSibling(name.substring(0, name.length() - LOCK.length()))
        : entry;
  }

  /**
   * A lock file counts only without its directory: then the driver was killed before creating or
   * after deleting that.
   *
   * @param entry the directory or its lock file
   */
  private static boolean isStale(Path entry, Path directory) throws IOException {
    boolean left =
        entry.equals(directory)
            ? Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
            : !Files.exists(directory);
    return left
        && Platform.current().ownerOnly().isOwn(entry)
        && System.currentTimeMillis() - Files.getLastModifiedTime(entry).toMillis()
            > MIN_AGE.toMillis()
        && !heldHere(directory)
        && DirectoryLock.isFree(directory);
  }

  /** Whether this process holds the lock. {@link DirectoryLock#isFree} must not be called then. */
  private static boolean heldHere(Path directory) throws IOException {
    try {
      return Files.size(DirectoryLock.fileOf(directory)) == ProcessHandle.current().pid();
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Deletes the stale directories in a folder; returns them. */
  static List<Path> sweep(Path parent) {
    List<Path> deleted = new ArrayList<>();
    for (Path directory : find(parent)) {
      try (DirectoryLock _ = DirectoryLock.acquire(directory)) {
        IoUtil.delete(directory.toFile(), true);
        if (!Files.exists(directory)) { // Windows keeps the files that a node still maps.
          deleted.add(directory);
        }
      } catch (ChannelException e) {
        ChannelLog.LOG.debug("{} is not stale: {}", directory, e.getMessage());
      }
    }
    if (!deleted.isEmpty()) {
      ChannelLog.LOG.info("removed directories left behind by killed media drivers: {}", deleted);
    }
    return deleted;
  }

  public static long bytes(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(f -> f.toFile().length()).sum();
    } catch (IOException | java.io.UncheckedIOException e) {
      return 0;
    }
  }
}
