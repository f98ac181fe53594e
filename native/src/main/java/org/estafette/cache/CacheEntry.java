package org.estafette.cache;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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
    // Other installations that share the cache look for the notes of fetched files in the entry.
    return new EntryNotes(
        kind == CacheKind.FETCHED ? path : path.resolveSibling(EntryNotes.FOLDER).resolve(name()));
  }

  /** The files and folders that we have written under its name. */
  List<Path> content() {
    if (kind.isFolder()) {
      return CacheFiles.children(path).stream()
          .filter(child -> kind.isContent(path, child))
          .toList();
    }
    return Files.isRegularFile(path, NOFOLLOW_LINKS) ? List.of(path) : List.of();
  }

  /** Its bytes without its parts, and without the tokens that were made of fetched text. */
  public long writtenBytes() {
    return kind == CacheKind.FETCHED
        ? CacheFiles.bytesBelow(path.resolve("content"))
            + CacheFiles.bytesBelow(path.resolve("partial"))
        : content().stream().mapToLong(CacheFiles::bytesBelow).sum();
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
      case KERNELS ->
          DeviceFolders.around(path).map(DeviceFolder::kernels).orElse("kernels")
              + " for "
              + name().replace('-', ' ');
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
}
