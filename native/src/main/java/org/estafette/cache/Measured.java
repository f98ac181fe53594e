package org.estafette.cache;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.estafette.platform.Platform;

/**
 * An entry as it was on the disk at one moment.
 *
 * @param parts what is being written for it, or was left by a process that died
 * @param content the files and folders that we have written for it, with those parts
 * @param lastUsed in milliseconds since 1970; 0 if that is unknown
 */
record Measured(CacheEntry entry, List<Path> parts, List<Path> content, long bytes, long lastUsed) {
  static final Comparator<Measured> OLDEST_FIRST =
      Comparator.comparingLong(Measured::lastUsed)
          .thenComparing(measured -> measured.entry.path())
          .thenComparing(measured -> measured.entry.kind());

  /** The caller finds the parts, because that takes a listing of the whole folder. */
  static Measured of(CacheEntry entry, List<Path> parts) {
    List<Path> content = new ArrayList<>(entry.content());
    parts.stream().filter(part -> Files.exists(part, NOFOLLOW_LINKS)).forEach(content::add);
    long noted = entry.notes().lastUsed();
    return new Measured(
        entry,
        parts,
        content,
        content.stream().mapToLong(CacheFiles::bytesBelow).sum(),
        noted > 0 ? noted : content.stream().mapToLong(Measured::touched).max().orElse(0));
  }

  private static long touched(Path file) {
    try {
      BasicFileAttributes seen =
          Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
      // Listing a folder is an access too.
      long read = seen.isDirectory() ? 0 : seen.lastAccessTime().toMillis();
      return Math.max(read, seen.lastModifiedTime().toMillis());
    } catch (IOException e) {
      return 0;
    }
  }

  Cache.Listed listed(Set<String> mapped) {
    Instant used = Instant.ofEpochMilli(lastUsed);
    return new Cache.Listed(entry, entry.about(), bytes, used, isInUse(() -> mapped));
  }

  Measured again() {
    return of(entry, parts);
  }

  /** Whether the entry or at least its notes are on the disk. */
  boolean exists() {
    // The notes of fetched files are written first. Their names alone are too common.
    return (entry.kind() != CacheKind.FETCHED && !content.isEmpty()) || entry.notes().exist();
  }

  /** Whether the entry is complete, so that its size no longer changes. */
  boolean isMade() {
    return entry.kind().isMadeOnce() && content.stream().anyMatch(own -> !parts.contains(own));
  }

  /**
   * @param mapped the real paths of the files that processes have mapped, which is all that shows
   *     the JVM's own use, and that by processes which keep no notes
   */
  boolean isInUse(Supplier<Set<String>> mapped) {
    return entry.notes().hasUsers()
        || (entry.kind().isMadeOnce() && CacheLock.isTaken(entry.path()))
        || (mayBeUsedWithoutNotes()
            && content.stream().anyMatch(file -> isAmong(mapped.get(), file)));
  }

  /** Finding what is mapped is slow, and whoever uses blocks keeps notes. */
  private boolean mayBeUsedWithoutNotes() {
    return entry.kind() != CacheKind.FETCHED && !entry.notes().about().equals(Cache.Claim.BLOCK);
  }

  private static boolean isAmong(Set<String> files, Path file) {
    try {
      return files.contains(file.toRealPath().toString());
    } catch (IOException e) {
      return false;
    }
  }

  /** The caller holds the cache's lock. A folder stays if somebody else has put files into it. */
  void delete() throws IOException {
    CacheKind kind = entry.kind();
    Path path = entry.path();
    if (kind == CacheKind.FETCHED || kind == CacheKind.ENGINE) {
      Platform.current().files().deleteUnlessInUse(path.resolve("complete"));
    }
    if (kind == CacheKind.FETCHED) {
      Platform.current().files().deleteUnlessInUse(path.resolve("lock"));
    }
    for (Path own : content) {
      Platform.current().files().deleteTreeUnlessInUse(own);
    }
    if (kind.isMadeOnce()) {
      Platform.current().files().deleteUnlessInUse(CacheLock.file(path));
    }
    entry.notes().delete();
    CacheFiles.deleteIfEmpty(path);
  }
}
