package org.estafette.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.estafette.platform.Platform;

/** Knows where a cache has which kind of entry, and finds them. */
record Inventory(Path folder) {
  static final String FETCHED = "files";
  static final String BASES = "bases";

  static final String ENGINES = "engines";

  /** Tokens lie beside the runs. This folder has a note with the path of each such place. */
  static final String TOKEN_FOLDERS = "token-folders";

  /** An entry of which a folder has the name, a part or the notes. */
  record Found(CacheEntry entry, List<Path> parts) {
    /** Empty if the entry turns out not to belong to the cache. */
    Stream<Measured> measure() {
      return CacheFiles.isLink(entry.path())
          ? Stream.empty()
          : Stream.of(Measured.of(entry, parts)).filter(Measured::exists);
    }
  }

  /**
   * The entries within the bound. It only reads the names in a few folders.
   *
   * @param fetching whether a node makes room, which it does also if its folder is a link
   */
  List<Found> entries(boolean fetching) {
    List<Found> found = new ArrayList<>();
    Path fetched = folder.resolve(FETCHED);
    if (fetching || !CacheFiles.isLink(fetched)) {
      found.addAll(in(fetched, CacheKind.FETCHED));
    }
    if (!CacheFiles.isLink(folder.resolve(BASES))) {
      found.addAll(in(folder.resolve(BASES), CacheKind.BASE));
    }
    if (holdsPrograms()) {
      DeviceFolders.ALL.forEach(device -> found.addAll(in(device)));
      found.addAll(in(folder, CacheKind.LIBRARY, CacheKind.CLASSES));
    }
    found.addAll(in(folder, CacheKind.CHECKS));
    tokenNotes().flatMap(this::tokenFolder).forEach(f -> found.addAll(in(f, CacheKind.TOKENS)));
    return found;
  }

  private List<Found> in(DeviceFolder device) {
    Path place = folder.resolve(device.name());
    return CacheFiles.isLink(place)
        ? List.of()
        : in(
            place,
            (kind, name) -> kind == CacheKind.LIBRARY ? device.isLibrary(name) : kind.isEntry(name),
            CacheKind.LIBRARY,
            CacheKind.KERNELS);
  }

  /**
   * The PyTorch environments, which do not count towards the bound. Measuring them takes a while.
   */
  List<Found> engines() {
    Path engines = folder.resolve(ENGINES);
    return CacheFiles.isLink(engines) ? List.of() : in(engines, CacheKind.ENGINE);
  }

  /** In any other folder, what is named like a library or a class archive is the user's own. */
  private boolean holdsPrograms() {
    try {
      return Files.isSameFile(folder, UserCache.programs());
    } catch (IOException e) {
      return false;
    }
  }

  private static List<Found> in(Path place, CacheKind... kinds) {
    return in(place, CacheKind::isEntry, kinds);
  }

  /** Also finds an entry of which there are only parts or notes. */
  private static List<Found> in(
      Path place, BiPredicate<CacheKind, String> isEntry, CacheKind... kinds) {
    Set<String> names = new HashSet<>();
    Map<String, List<Path>> parts = new HashMap<>();
    for (Path child : CacheFiles.unsorted(place)) {
      String name = CacheFiles.name(child);
      int end = name.indexOf(CacheFiles.PART);
      if (end < 0) {
        names.add(name);
      } else if (CacheFiles.isPartOfOurs(child)) {
        parts.computeIfAbsent(name.substring(0, end), _ -> new ArrayList<>()).add(child);
      }
    }
    names.addAll(parts.keySet());
    Path notes = place.resolve(EntryNotes.FOLDER);
    if (!CacheFiles.isLink(notes)) {
      CacheFiles.unsorted(notes).forEach(child -> names.add(CacheFiles.name(child)));
    }
    List<Found> found = new ArrayList<>();
    for (String name : names) {
      for (CacheKind kind : kinds) {
        if (isEntry.test(kind, name)) {
          found.add(
              new Found(
                  new CacheEntry(kind, place.resolve(name)),
                  kind.isMadeOnce() ? parts.getOrDefault(name, List.of()) : List.of()));
        }
      }
    }
    return found;
  }

  /** The folders for entries that are links, so that their entries are left out. */
  List<Path> links() {
    return Stream.concat(
            Stream.of(FETCHED, BASES, ENGINES), DeviceFolders.ALL.stream().map(DeviceFolder::name))
        .map(folder::resolve)
        .filter(CacheFiles::isLink)
        .toList();
  }

  /** Makes the tokens in a folder entries of this cache, and says whether they were none so far. */
  boolean addTokenFolder(Path tokens) throws IOException {
    String path = tokens.toRealPath().toString();
    Path note = folder.resolve(TOKEN_FOLDERS).resolve(UserCache.key(List.of(path)));
    if (CacheFiles.read(note).equals(path)) {
      return false;
    }
    CacheFiles.write(note, part -> Files.writeString(part, path));
    return true;
  }

  /** Forgets the token folders that are gone. The caller holds the cache's lock. */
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
