package org.estafette.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.estafette.cache.Cache.Listed;
import org.estafette.platform.Platform;

/** Knows where a cache has which kind of entry, and finds them. */
record Inventory(Path folder) {
  static final String FETCHED = "files";
  static final String BASES = "bases";
  static final String CUDA = "cuda";
  static final String ENGINES = "engines";

  /** Tokens lie beside the runs. This folder has a note with the path of each such place. */
  private static final String TOKEN_FOLDERS = "token-folders";

  /**
   * The entries within the bound, with those first that were used longest ago.
   *
   * @param fetching whether a node makes room, which it does also if its folder is a link
   */
  List<Listed> entries(boolean fetching) {
    List<CacheEntry> found = new ArrayList<>();
    Path fetched = folder.resolve(FETCHED);
    if (fetching || !CacheFiles.isLink(fetched)) {
      found.addAll(in(fetched, CacheKind.FETCHED));
    }
    if (!CacheFiles.isLink(folder.resolve(BASES))) {
      found.addAll(in(folder.resolve(BASES), CacheKind.BASE));
    }
    if (holdsPrograms()) {
      if (!CacheFiles.isLink(folder.resolve(CUDA))) {
        found.addAll(in(folder.resolve(CUDA), CacheKind.LIBRARY, CacheKind.KERNELS));
      }
      found.addAll(in(folder, CacheKind.LIBRARY, CacheKind.CLASSES));
      // Of the libraries, CUDA's and no others lie in its folder.
      found.removeIf(entry ->
          entry.kind() == CacheKind.LIBRARY
              && entry.name().startsWith(CUDA) != entry.path().startsWith(folder.resolve(CUDA)));
    }
    found.addAll(in(folder, CacheKind.CHECKS));
    tokenNotes().flatMap(this::tokenFolder).forEach(f -> found.addAll(in(f, CacheKind.TOKENS)));
    return listed(found);
  }

  /** Those outside of the bound. Measuring them takes a while. */
  List<Listed> engines() {
    Path engines = folder.resolve(ENGINES);
    List<CacheEntry> found = CacheFiles.isLink(engines) ? List.of() : in(engines, CacheKind.ENGINE);
    return found.isEmpty() ? List.of() : listed(found);
  }

  private static List<Listed> listed(List<CacheEntry> found) {
    Set<String> mapped = Platform.current().files().mappedByJava();
    return found.stream()
        .map(entry ->
            new Listed(
                entry,
                entry.about(),
                entry.bytes(),
                Instant.ofEpochMilli(entry.lastUsed()),
                entry.isInUse(mapped)))
        .sorted(Comparator.comparing(Listed::lastUsed))
        .toList();
  }

  /** In any other folder, what is named like a library or a class archive is the user's own. */
  private boolean holdsPrograms() {
    try {
      return Files.isSameFile(folder, UserCache.programs());
    } catch (IOException e) {
      return false;
    }
  }

  /** Also finds an entry of which there are only parts or notes. */
  private static List<CacheEntry> in(Path place, CacheKind... kinds) {
    return Stream.concat(
            CacheFiles.list(place).stream(),
            CacheFiles.children(place.resolve(EntryNotes.FOLDER)).stream())
        .map(path -> CacheFiles.name(path).replaceFirst("\\.part-.*", ""))
        .distinct()
        .flatMap(name ->
            Stream.of(kinds)
                .filter(kind -> kind.isEntry(name))
                .map(kind -> new CacheEntry(kind, place.resolve(name))))
        .filter(entry -> !CacheFiles.isLink(entry.path()) && entry.exists())
        .toList();
  }

  /** The folders for entries that are links, so that their entries are left out. */
  List<Path> links() {
    return Stream.of(FETCHED, BASES, CUDA, ENGINES)
        .map(folder::resolve)
        .filter(CacheFiles::isLink)
        .toList();
  }

  /** Makes the tokens in a folder entries of this cache. */
  void addTokenFolder(Path tokens) throws IOException {
    String path = tokens.toRealPath().toString();
    Path note = folder.resolve(TOKEN_FOLDERS).resolve(UserCache.key(List.of(path)));
    if (!CacheFiles.read(note).equals(path)) {
      CacheFiles.write(note, part -> Files.writeString(part, path));
    }
  }

  /** Forgets those that are gone. The caller holds the cache's lock. */
  void pruneTokenFolders() throws IOException {
    for (Path note : tokenNotes().toList()) {
      if (tokenFolder(note).findAny().isEmpty()) {
        Platform.current().files().deleteUnlessInUse(note);
      }
    }
  }

  private Stream<Path> tokenNotes() {
    return CacheFiles.children(folder.resolve(TOKEN_FOLDERS)).stream()
        .filter(
            note -> CacheFiles.name(note).equals(UserCache.key(List.of(CacheFiles.read(note)))));
  }

  /** Nothing if the folder is gone, or a link has taken its place. */
  private Stream<Path> tokenFolder(Path note) {
    try {
      Path tokens = folder.getFileSystem().getPath(CacheFiles.read(note));
      return tokens.toRealPath().equals(tokens) ? Stream.of(tokens) : Stream.empty();
    } catch (IOException | InvalidPathException e) {
      return Stream.empty();
    }
  }
}
