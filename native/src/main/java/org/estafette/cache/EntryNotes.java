package org.estafette.cache;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;

/**
 * What is known of an entry. {@code size} holds the size that it will have, and was modified when
 * it was last used. {@code about} says what it is. Each user holds the lock of a file in {@code
 * users}, which the system frees however the process ends.
 */
record EntryNotes(Path folder) {
  /** The folder that holds the notes of the entries beside it. */
  static final String FOLDER = ".notes";

  /** The uses by this process that have not ended. */
  private static final Set<Use> OPEN = ConcurrentHashMap.newKeySet();

  static {
    try {
      // Most uses end with the process, and a run of a week has not last used its base a week ago.
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> OPEN.forEach(Use::touch), "estafette-cache"));
    } catch (IllegalStateException ending) {
      // Then they have only just begun.
    }
  }

  private record Use(Path size, Path user, Flock lock) {
    void touch() {
      CacheFiles.touch(size);
    }

    void end() {
      if (OPEN.remove(this)) {
        touch();
        lock.close(); // Windows may refuse to delete an open file.
        try {
          Files.delete(user);
        } catch (IOException e) {
          // A file without its lock keeps nothing.
        }
      }
    }
  }

  private Path size() {
    return folder.resolve("size");
  }

  private Path users() {
    return folder.resolve("users");
  }

  /**
   * Keeps the entry from being removed. The caller holds the cache's lock.
   *
   * @return ends that
   */
  Runnable use(long bytes, String about) throws IOException {
    Platform.current().ownerOnly().createFolders(users());
    Files.writeString(size(), Long.toString(bytes));
    if (!about.equals(about())) {
      CacheFiles.write(folder.resolve("about"), part -> Files.writeString(part, about));
    }
    for (Path former : userFiles()) {
      if (!isHeld(former)) {
        Platform.current().files().deleteUnlessInUse(former);
      }
    }
    Path user = users().resolve(UUID.randomUUID().toString());
    Use use = new Use(size(), user, CacheLock.await(user, () -> {}));
    OPEN.add(use);
    return use::end;
  }

  private List<Path> userFiles() {
    return CacheFiles.children(users());
  }

  private static boolean isHeld(Path user) {
    if (!Files.isRegularFile(user, NOFOLLOW_LINKS)) {
      return false;
    }
    try (Flock free = Platform.current().files().tryLock(user)) {
      return free == null;
    }
  }

  boolean hasUsers() {
    return userFiles().stream().anyMatch(EntryNotes::isHeld);
  }

  boolean exist() {
    return !isLinked() && Files.isRegularFile(size(), NOFOLLOW_LINKS);
  }

  private boolean isLinked() {
    Path above = folder.resolveSibling("");
    return CacheFiles.isLink(folder)
        || (CacheFiles.name(above).equals(FOLDER) && CacheFiles.isLink(above));
  }

  /** The time of the last use, in milliseconds since 1970; 0 if that is unknown. */
  long lastUsed() {
    try {
      return Files.getLastModifiedTime(size()).toMillis();
    } catch (IOException e) {
      return 0;
    }
  }

  /** The entry's size once it is complete; 0 if that is unknown. */
  long plannedBytes() {
    return CacheFiles.readNumber(size()).orElse(0);
  }

  /** What the entry is about; empty if that is unknown. */
  String about() {
    return CacheFiles.read(folder.resolve("about"));
  }

  void delete() throws IOException {
    if (!isLinked()) {
      Platform.current().files().deleteTreeUnlessInUse(users());
      Platform.current().files().deleteUnlessInUse(folder.resolve("about"));
      Platform.current().files().deleteUnlessInUse(size());
      CacheFiles.deleteIfEmpty(folder);
    }
  }
}
