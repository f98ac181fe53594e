package org.estafette.platform;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces, deletes, syncs, links and locks files. The rules are those of each path's file system.
 * Windows neither replaces nor deletes a file that is open or mapped, and virus scanners open every
 * new file for a moment, so there these operations are repeated for about a second.
 */
public record PlatformFiles(Platform platform) {
  private static final long LONGEST_PAUSE_MILLIS = 512;
  private static final long COLLECT_AT_MILLIS = 64;

  private static boolean onWindows(Path path) {
    return path.getFileSystem().getSeparator().equals("\\");
  }

  /** Whether a file at this place can be replaced or deleted while it is open or mapped. */
  public boolean replacesOpenFiles(Path place) {
    return !onWindows(place);
  }

  /** Renames atomically. What has the new name is replaced, unless it is a folder with files. */
  public void replace(Path from, Path to) throws IOException {
    if (onWindows(to)
        && Files.isDirectory(from)
        && Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
      Files.delete(to); // Windows replaces no folder, not even an empty one.
    }
    patiently(
        to,
        false,
        () ->
            Files.move(
                from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
  }

  /** Deletes a file or an empty folder. */
  public void delete(Path path) throws IOException {
    patiently(path, true, () -> Files.delete(path));
  }

  /** Deletes a file or an empty folder, if it exists. */
  public void deleteIfExists(Path path) throws IOException {
    patiently(path, true, () -> Files.deleteIfExists(path));
  }

  /** As {@link #deleteIfExists}, but leaves what is {@link #isInUse in use}, and its folder. */
  public void deleteUnlessInUse(Path path) throws IOException {
    try {
      patiently(path, false, () -> Files.deleteIfExists(path));
    } catch (FileSystemException e) {
      if (!isInUse(path, e)) {
        throw e;
      }
    }
  }

  /** Deletes a file, a link, or a folder with all in it, if it exists. No link is followed. */
  public void deleteTree(Path path) throws IOException {
    for (Path child : children(path)) {
      deleteTree(child);
    }
    deleteIfExists(path);
  }

  /** As {@link #deleteTree}, but leaves what is {@link #isInUse in use}, and its folders. */
  public void deleteTreeUnlessInUse(Path path) throws IOException {
    for (Path child : children(path)) {
      deleteTreeUnlessInUse(child);
    }
    deleteUnlessInUse(path);
  }

  private static List<Path> children(Path path) throws IOException {
    // A junction of Windows is both a directory and "other".
    if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
        || Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
            .isOther()) {
      return List.of();
    }
    return Folders.list(path);
  }

  /** Whether a failure to rename or delete may only mean that a file is open or mapped. */
  public boolean isInUse(Path place, FileSystemException failure) {
    // A sharing violation has no class of its own.
    return onWindows(place)
        && (failure instanceof AccessDeniedException
            || failure instanceof DirectoryNotEmptyException
            || failure.getClass() == FileSystemException.class);
  }

  private interface Operation {
    void run() throws IOException;
  }

  /**
   * @param emptied whether to wait for a folder to become empty: it lists a deleted file until that
   *     is closed
   */
  private void patiently(Path path, boolean emptied, Operation operation) throws IOException {
    for (long pause = 1; ; pause *= 2) {
      try {
        operation.run();
        return;
      } catch (FileSystemException e) {
        boolean hopeless = !emptied && e instanceof DirectoryNotEmptyException;
        if (hopeless || !isInUse(path, e) || pause > LONGEST_PAUSE_MILLIS) {
          throw e;
        }
      }
      if (pause == COLLECT_AT_MILLIS) {
        System.gc(); // Nothing else unmaps a file that an automatic arena has mapped.
      }
      try {
        Thread.sleep(pause);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while " + path + " was in use");
      }
    }
  }

  /** Forces a folder's entries to disk. Windows cannot, and leaves them to the NTFS journal. */
  public void syncFolder(Path folder) throws IOException {
    if (onWindows(folder)) {
      return;
    }
    try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Gives a file a second name: a symbolic link or, where there are none, a copy. Windows allows
   * symbolic links only to some users, so there a hard link is tried before the copy.
   *
   * @param target absolute, or relative to the folder of {@code link}
   */
  public void link(Path link, Path target) throws IOException {
    try {
      Files.createSymbolicLink(link, target);
    } catch (FileSystemException | UnsupportedOperationException noLinks) {
      Path file = link.resolveSibling(target);
      if (onWindows(link)) {
        hardLinkOrCopy(link, file);
      } else {
        Files.copy(file, link);
      }
    }
  }

  /** Gives a file a second name that is no symbolic link. */
  public void hardLinkOrCopy(Path link, Path file) throws IOException {
    try {
      Files.createLink(link, file);
    } catch (FileSystemException | UnsupportedOperationException noLinks) {
      Files.copy(file, link);
    }
  }

  /**
   * Locks an existing file without waiting. Where files cannot be locked, the result locks nothing.
   * The file should be empty, because Windows lets nobody else read what is locked.
   *
   * @return null if somebody else has the lock, or has just deleted the file
   */
  public @Nullable Flock tryLock(Path file) {
    return platform.os() == Platform.Os.WINDOWS
            || !file.getFileSystem().equals(FileSystems.getDefault())
        ? ChannelLock.tryLock(file)
        : UnixLock.tryLock(file.toString(), platform.os() == Platform.Os.MACOS);
  }

  /**
   * The real paths of the files that this user's Java processes have mapped, libraries included.
   * Only Linux tells; Windows refuses to delete them instead.
   */
  public Set<String> mappedByJava() {
    Set<String> files = new HashSet<>();
    if (platform.os() == Platform.Os.LINUX) {
      ProcessHandle.allProcesses()
          .filter(process -> process.info().command().orElse("").contains("/bin/java"))
          .forEach(process -> addMapped(process.pid(), files));
    }
    return files;
  }

  private static void addMapped(long pid, Set<String> files) {
    try {
      byte[] maps = Files.readAllBytes(Path.of("/proc/" + pid + "/maps"));
      new String(maps, StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.contains("/"))
          .forEach(line -> files.add(line.substring(line.indexOf('/'))));
    } catch (IOException e) {
      // It has ended, or is another user's.
    }
  }

  /**
   * Tells a file from another that takes its name: by device and inode or, on Windows, where Java
   * knows neither, by the time of its creation. Windows may pass that time on to a file that takes
   * the name within seconds, so compare the time of the last change too.
   */
  public String identity(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    return Objects.requireNonNullElse(attributes.fileKey(), attributes.creationTime()).toString();
  }

  /**
   * The folder in which programs keep their caches, unless {@code XDG_CACHE_HOME} names another.
   */
  public Path caches(Path home) {
    return caches(home, System.getenv("LOCALAPPDATA"));
  }

  /** The rest of a Windows profile may be copied to a server at each logout. */
  Path caches(Path home, @Nullable String localAppData) {
    return platform.os() == Platform.Os.WINDOWS && localAppData != null && !localAppData.isBlank()
        ? home.getFileSystem().getPath(localAppData)
        : home.resolve(".cache");
  }

  /**
   * The user's home, as Python finds it.
   *
   * @param variable the value of {@code HOME}, or empty; on Windows only some shells set it
   */
  public Path home(String variable) {
    boolean unset = variable.isEmpty() || platform.os() == Platform.Os.WINDOWS;
    return Path.of(unset ? System.getProperty("user.home") : variable);
  }
}
