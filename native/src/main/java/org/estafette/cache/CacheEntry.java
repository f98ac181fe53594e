package org.estafette.cache;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.estafette.platform.Platform;

/** A file or folder of a cache, which is kept or removed as a whole. It need not exist yet. */
public record CacheEntry(CacheKind kind, Path path) {
  private static final int ID_LENGTH = 8;

  String name() {
    return CacheFiles.name(path);
  }

  /** A short name for users. Where the file's name is a digest of the content, it is its start. */
  public String id() {
    boolean digest = kind == CacheKind.FETCHED || kind == CacheKind.BASE;
    return (digest ? name() : UserCache.key(List.of(path.toString()))).substring(0, ID_LENGTH);
  }

  EntryNotes notes() {
    // Released nodes look for the notes of fetched files inside the entry.
    return new EntryNotes(
        kind == CacheKind.FETCHED ? path : path.resolveSibling(EntryNotes.FOLDER).resolve(name()));
  }

  /** The files and folders that we have written for it, finished or not. */
  private List<Path> content() {
    List<Path> all = new ArrayList<>();
    if (kind.isFolder()) {
      CacheFiles.children(path).stream().filter(kind::isContent).forEach(all::add);
    } else if (Files.isRegularFile(path, NOFOLLOW_LINKS)) {
      all.add(path);
    }
    if (kind.isMadeOnce()) {
      all.addAll(CacheFiles.parts(path));
    }
    return all;
  }

  /** Whether anything of ours is there, be it only notes. */
  boolean exists() {
    // Every release writes the notes of fetched files first. Their names alone are too common.
    return notes().exist() || (kind != CacheKind.FETCHED && !content().isEmpty());
  }

  long bytes() {
    return content().stream().mapToLong(CacheFiles::bytesBelow).sum();
  }

  /** Its bytes without the tokens that were made of fetched text. */
  public long writtenBytes() {
    return kind == CacheKind.FETCHED
        ? CacheFiles.bytesBelow(path.resolve("content"))
            + CacheFiles.bytesBelow(path.resolve("partial"))
        : bytes();
  }

  /** In milliseconds since 1970; 0 if that is unknown. */
  long lastUsed() {
    long noted = notes().lastUsed();
    return noted > 0 ? noted : content().stream().mapToLong(CacheEntry::touched).max().orElse(0);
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

  /** What it is, in a user's words. The text may come from another machine. */
  String about() {
    String noted = notes().about();
    if (!noted.isEmpty()) {
      return noted;
    }
    return switch (kind) {
      case FETCHED ->
          CacheFiles.children(path.resolve("content")).stream()
              .map(CacheFiles::name)
              .findFirst()
              .orElse("an unfinished download");
      case BASE -> "a model in " + name().substring(name().indexOf('.') + 1);
      case TOKENS -> "tokenized text in " + path.getParent();
      case LIBRARY -> name();
      case KERNELS -> "CUDA kernels for " + name().replace('-', ' ');
      case CLASSES -> "a class archive, for a faster start";
      case ENGINE ->
          "the PyTorch engine, build "
              + name().split("-", -1)[1]
              + (Files.exists(path.resolve("complete")) ? "" : ", unfinished");
      case CHECKS ->
          switch (name()) {
            case "jdks" -> "JDKs that passed the check";
            case "proofs" -> "verdicts on devices";
            default -> "digests of large files";
          };
    };
  }

  /**
   * @param mapped the real paths of the files that processes have mapped, which is all that shows
   *     the JVM's own use, and that by releases which keep no notes
   */
  boolean isInUse(Set<String> mapped) {
    return notes().hasUsers()
        || (kind.isMadeOnce() && CacheLock.isTaken(path))
        || (kind != CacheKind.FETCHED && content().stream().anyMatch(f -> isAmong(mapped, f)));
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
    if (kind == CacheKind.FETCHED || kind == CacheKind.ENGINE) {
      Platform.current().files().deleteUnlessInUse(path.resolve("complete"));
    }
    if (kind == CacheKind.FETCHED) {
      Platform.current().files().deleteUnlessInUse(path.resolve("lock"));
    }
    for (Path own : content()) {
      Platform.current().files().deleteTreeUnlessInUse(own);
    }
    if (kind.isMadeOnce()) {
      Platform.current().files().deleteUnlessInUse(CacheLock.file(path));
    }
    notes().delete();
    CacheFiles.deleteIfEmpty(path);
  }
}
