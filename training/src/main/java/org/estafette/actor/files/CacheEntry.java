package org.estafette.actor.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.UUID;
import java.util.stream.Stream;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;

/**
 * The folder of one part in the {@link FileCache}. A file appears in {@code content} only after it
 * was checked, and grows in {@code partial} until then. Each node that uses the entry holds the
 * lock of a file in {@code users}, which the system frees however the node ends.
 */
record CacheEntry(Path folder) {
  private static final Duration LOCK_POLL = Duration.ofMillis(50);

  /** The file or folder that a configuration can point to. */
  Path root(ListedPart part) {
    return folder.resolve("content").resolve(part.name());
  }

  Path partial(int index) {
    return folder.resolve("partial").resolve(Integer.toString(index));
  }

  /** Where its text is kept as tokens, so that these go when it goes. */
  Path tokens() {
    return folder.resolve("tokens");
  }

  /** Holds the size that the entry will have, and was modified when it was last used. */
  private Path sizeNote() {
    return folder.resolve("size");
  }

  private Path stampNote() {
    return folder.resolve("complete");
  }

  /** Whether all files were checked, and have not been touched since. */
  boolean isComplete(ListedPart part) {
    try {
      return Files.readString(stampNote()).equals(stamp(part));
    } catch (IOException e) {
      return false;
    }
  }

  void markComplete(ListedPart part) throws IOException {
    Files.writeString(stampNote(), stamp(part));
  }

  private String stamp(ListedPart part) throws IOException {
    return LocalFiles.of(root(part), part.files().stream().map(ListedFile::name).toList()).stamp();
  }

  /**
   * Keeps the entry from being removed. The caller holds the cache's lock.
   *
   * @return ends that
   */
  Runnable use(long bytes) throws IOException {
    Files.createDirectories(folder.resolve("partial"));
    Files.writeString(sizeNote(), Long.toString(bytes));
    Path user = Files.createDirectories(folder.resolve("users")).resolve(UUID.randomUUID() + "");
    Flock lock = lock(user, () -> {});
    return () -> {
      try (lock) {
        Files.setLastModifiedTime(sizeNote(), FileTime.from(Instant.now()));
        lock.close(); // Windows may refuse to delete an open file.
        Files.delete(user);
      } catch (IOException e) {
        // A file without its lock keeps nothing.
      }
    };
  }

  /** The caller holds the cache's lock. */
  boolean isInUse() throws IOException {
    try (DirectoryStream<Path> users = Files.newDirectoryStream(folder.resolve("users"))) {
      for (Path user : users) {
        try (Flock free = Platform.current().files().tryLock(user)) {
          if (free == null) {
            return true;
          }
        }
        Platform.current().files().deleteUnlessInUse(user);
      }
      return false;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Waits until no other node writes to the entry. */
  Flock lockForWriting(Runnable waiting) throws IOException {
    return lock(folder.resolve("lock"), waiting);
  }

  /**
   * @param waiting is called once if somebody else has the lock
   */
  static Flock lock(Path file, Runnable waiting) throws IOException {
    for (boolean first = true; ; first = false) {
      Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
      Flock lock = Platform.current().files().tryLock(file);
      if (lock != null) {
        return lock;
      }
      if (first) {
        waiting.run();
      }
      Retries.sleep(LOCK_POLL);
    }
  }

  /** In milliseconds since 1970; 0 if that is unknown. */
  long lastUsed() {
    return sizeNote().toFile().lastModified();
  }

  /** The size of its files once they are all there; 0 if that is unknown. */
  long plannedBytes() {
    try {
      return Long.parseLong(Files.readString(sizeNote()));
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }

  /** The bytes of the part that have arrived. */
  long fetchedBytes() throws IOException {
    return bytesBelow(folder.resolve("content")) + bytesBelow(folder.resolve("partial"));
  }

  long tokenBytes() throws IOException {
    return bytesBelow(tokens());
  }

  private static long bytesBelow(Path folder) throws IOException {
    long[] sum = {0};
    Files.walkFileTree(
        folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            sum[0] += attributes.size();
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException renamedMeanwhile) {
            return FileVisitResult.CONTINUE;
          }
        });
    return sum[0];
  }

  void delete() throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Platform.current().files().deleteUnlessInUse(path);
      }
    }
  }
}
