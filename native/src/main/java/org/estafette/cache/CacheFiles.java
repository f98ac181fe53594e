package org.estafette.cache;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * Writes, measures and deletes the files of caches. What is written gets its name only when it is
 * complete, so readers need no lock. Nothing is measured or deleted through a link.
 */
public final class CacheFiles {
  /** Stands between the name of an entry and a random number while the entry is written. */
  static final String PART = ".part-";

  /**
   * The random number begins with this mark of the host, since the locks of a shared folder may
   * hold only on one host.
   */
  private static final String HOST =
      UserCache.key(Platform.current().machine().name().stream().toList()) + "-";

  private static final Pattern WITH_HOST = Pattern.compile(".*\\.part-\\p{XDigit}{32}-.*");

  /** A part of this age is abandoned, because no entry takes so long to write. */
  private static final Duration ABANDONED = Duration.ofDays(1);

  /** A folder with fewer names is quick to list. */
  private static final int SMALL_FOLDER = 64;

  @FunctionalInterface
  public interface Writer {
    void write(Path part) throws IOException;
  }

  @FunctionalInterface
  public interface Check {
    boolean isComplete(Path entry) throws IOException;
  }

  private CacheFiles() {}

  /**
   * Has one thread of one process make an entry unless it is complete, while the others wait.
   *
   * @param entry in a folder that exists
   * @param waiting is called before waiting for another process
   * @param maker gets the entry's path, for {@link #write} or {@link #writeFolder}
   */
  public static void makeOnce(Path entry, Check check, Runnable waiting, Writer maker)
      throws IOException {
    if (check.isComplete(entry)) {
      return;
    }
    try (CacheLock lock = CacheLock.take(entry, waiting)) {
      // NFS remembers that the entry was missing until its folder is opened again.
      List<Path> some = first(SMALL_FOLDER, entry.resolveSibling(""));
      if (!check.isComplete(entry)) {
        // A process that dies leaves its lock file. A small folder is cheap to search without one.
        if (lock.isExclusive() && (lock.fileExisted() || some.size() < SMALL_FOLDER)) {
          for (Path leftByTheDead : parts(entry)) {
            Platform.current().files().deleteTreeUnlessInUse(leftByTheDead);
          }
        }
        maker.write(entry);
      }
    }
  }

  /** Writes a file, and makes its folder if need be. */
  public static void write(Path file, Writer writer) throws IOException {
    write(file, _ -> false, writer);
  }

  /** The same, unless another host has finished the file meanwhile, and may be reading it. */
  public static void write(Path file, Check check, Writer writer) throws IOException {
    Platform.current().ownerOnly().createFolders(file.toAbsolutePath().resolveSibling(""));
    Path part = file.resolveSibling(name(file) + PART + HOST + UUID.randomUUID());
    if (part.getFileSystem().equals(FileSystems.getDefault())) {
      part.toFile().deleteOnExit(); // Ctrl+C skips the end of this method.
    }
    try {
      writer.write(part);
      if (!check.isComplete(file)) {
        install(part, file);
      }
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** Renames a complete file, unless another process was faster and Windows keeps its file. */
  private static void install(Path part, Path file) throws IOException {
    try {
      Platform.current().files().replace(part, file);
    } catch (AtomicMoveNotSupportedException e) {
      Files.move(part, file, StandardCopyOption.REPLACE_EXISTING);
    } catch (FileSystemException e) {
      if (!Files.isRegularFile(file) || Files.mismatch(file, part) >= 0) {
        throw e;
      }
    }
  }

  /** Writes a folder that only its owner can read, in place of a damaged one. */
  public static void writeFolder(Path folder, Check check, Writer writer) throws IOException {
    Path part = Files.createTempDirectory(folder.resolveSibling(""), name(folder) + PART + HOST);
    try {
      writer.write(part);
      // Another host may have finished first, and be reading its files.
      if (!check.isComplete(folder)) {
        Platform.current().files().deleteTreeUnlessInUse(folder);
        Platform.current().files().replace(part, folder);
      }
    } catch (DirectoryNotEmptyException | FileAlreadyExistsException e) {
      // Where files cannot be locked, another process may have been faster.
    } finally {
      Platform.current().files().deleteTreeUnlessInUse(part);
    }
  }

  /** What is being written for an entry under its lock, or was left by a process that died. */
  private static List<Path> parts(Path entry) {
    String begin = name(entry) + PART;
    return unsorted(entry.resolveSibling("")).stream()
        .filter(p -> name(p).startsWith(begin) && isPartOfOurs(p))
        .toList();
  }

  /** False for what another host may still be writing. */
  static boolean isPartOfOurs(Path part) {
    return name(part).contains(PART + HOST) || !isRecentOfAHost(part);
  }

  private static boolean isRecentOfAHost(Path part) {
    BasicFileAttributes seen = attributes(part);
    return WITH_HOST.matcher(name(part)).matches()
        && seen != null
        && seen.lastModifiedTime().toInstant().isAfter(Instant.now().minus(ABANDONED));
  }

  /** Marks a file or folder as used now, if it can be changed. */
  public static void touch(Path path) {
    try {
      Files.setLastModifiedTime(path, FileTime.from(Instant.now()));
    } catch (IOException e) {
      // Then it cannot be removed either.
    }
  }

  /** The size of a file, or of the files in a folder. Links count as nothing. */
  public static long bytesBelow(Path path) {
    BasicFileAttributes seen = attributes(path);
    if (seen == null) {
      return 0;
    }
    return seen.isRegularFile()
        ? seen.size()
        : children(path).stream().mapToLong(CacheFiles::bytesBelow).sum();
  }

  static void deleteIfEmpty(Path folder) throws IOException {
    if (isFolder(folder) && first(1, folder).isEmpty()) {
      Platform.current().files().deleteUnlessInUse(folder);
    }
  }

  /** A folder's children, sorted; empty for a link or for an unreadable folder. */
  static List<Path> children(Path folder) {
    return isFolder(folder) ? unsorted(folder).stream().sorted().toList() : List.of();
  }

  /** As {@link #children}, but unsorted, and a link is followed. */
  static List<Path> unsorted(Path folder) {
    return first(Long.MAX_VALUE, folder);
  }

  private static List<Path> first(long count, Path folder) {
    try (Stream<Path> all = Files.list(folder)) {
      return all.limit(count).toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of();
    }
  }

  private static boolean isFolder(Path path) {
    BasicFileAttributes seen = attributes(path);
    return seen != null && seen.isDirectory() && !seen.isOther();
  }

  /** Also true for a junction of Windows, which is both a directory and "other". */
  static boolean isLink(Path path) {
    BasicFileAttributes seen = attributes(path);
    return seen != null && (seen.isSymbolicLink() || seen.isOther());
  }

  private static @Nullable BasicFileAttributes attributes(Path path) {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
    } catch (IOException e) {
      return null;
    }
  }

  /** The text of a note; empty if there is none. */
  static String read(Path note) {
    try {
      return Files.isRegularFile(note, NOFOLLOW_LINKS) ? Files.readString(note) : "";
    } catch (IOException e) {
      return "";
    }
  }

  static OptionalLong readNumber(Path note) {
    try {
      return OptionalLong.of(Long.parseLong(read(note)));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  static String name(Path path) {
    return String.valueOf(path.getFileName());
  }
}
