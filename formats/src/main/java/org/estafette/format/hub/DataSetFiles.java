package org.estafette.format.hub;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.estafette.cache.CacheFiles;
import org.estafette.format.ModelFileException;
import org.estafette.format.hub.Snapshot.NotCachedException;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;
import org.estafette.platform.Sha256;

/**
 * One commit of a data set. Beside its snapshot, the cache keeps lists of its files, by which an
 * interrupted download is told from a whole one, and folders with the files or records that are
 * used. Of a large data set, only the folders that are asked for are listed.
 */
public final class DataSetFiles {
  private static final String README = "README.md";
  private static final String FOLDERS = "folders";
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Beyond so many folders, listing the one that has them all tends to take fewer requests. */
  private static final int MOST_FOLDERS = 8;

  private final Snapshot snapshot;
  private final Path own;

  /** The files of the folders that were listed, with their sizes or −1. */
  private final SortedMap<String, Long> known = new TreeMap<>();

  private final Set<String> listedFolders = new HashSet<>();

  public DataSetFiles(Snapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    this.own = snapshot.folder().resolve("../../estafette").normalize().resolve(commit());
    Path note = own.resolve("files.json");
    if (Files.exists(note)) {
      addAll(List.of(JSON.readValue(note.toFile(), String[].class)));
    } else if (!Files.isDirectory(own.resolve(FOLDERS))) {
      Set<String> few = snapshot.source().fewFiles();
      if (few != null) {
        addAll(few);
        CachedRepository.note(note, JSON.writeValueAsString(known.keySet()));
      }
    }
  }

  private void addAll(Collection<String> names) {
    names.forEach(name -> known.putIfAbsent(name, -1L));
    listedFolders.add("");
  }

  public String commit() {
    return snapshot.name().revision();
  }

  HubName name() {
    return snapshot.name();
  }

  Path inCache(String file) {
    return snapshot.folder().resolve(file);
  }

  /** Where the sizes of its files are kept. */
  Path sizesNote() {
    return own.resolve("sizes.json");
  }

  private List<String> cached() throws IOException {
    Path folder = snapshot.folder();
    return Folders.walk(folder).stream()
        .filter(Files::isRegularFile)
        .map(file -> Platform.current().fileNames().withSlashes(folder.relativize(file)))
        .sorted()
        .toList();
  }

  /**
   * The paths of the files below some folders, with slashes.
   *
   * @param folders each is empty, or has a slash at its end
   */
  public List<String> names(List<String> folders) throws IOException {
    for (String folder : folders) {
      if (listedFolders.stream().noneMatch(folder::startsWith)) {
        list(folder);
      }
    }
    return known.keySet().stream()
        .filter(name -> folders.stream().anyMatch(name::startsWith))
        .toList();
  }

  private void list(String folder) throws IOException {
    for (int end = 0; end <= folder.length(); end++) {
      String above = folder.substring(0, end);
      if ((end == 0 || above.endsWith("/")) && Files.exists(noteOf(above))) {
        known.putAll(
            JSON.readValue(noteOf(above).toFile(), new TypeReference<Map<String, Long>>() {}));
        listedFolders.add(above);
        return;
      }
    }
    Map<String, Long> sizes = snapshot.source().filesBelow(folder);
    if (sizes == null) {
      addAll(cached());
      snapshot.setGuessed();
    } else {
      CachedRepository.note(noteOf(folder), JSON.writeValueAsString(sizes));
      known.putAll(sizes);
      listedFolders.add(folder);
    }
  }

  private Path noteOf(String folder) throws IOException {
    return own.resolve(FOLDERS).resolve(hash(folder) + ".json");
  }

  /** A few folders that have all these paths below them, in the form that {@link #names} takes. */
  public static List<String> foldersOf(List<String> paths) {
    List<String> folders = new ArrayList<>();
    for (String folder : paths.stream().map(DataSetFiles::folderAbove).sorted().toList()) {
      if (folders.isEmpty() || !folder.startsWith(folders.getLast())) {
        folders.add(folder);
      }
    }
    if (folders.size() <= MOST_FOLDERS) {
      return folders;
    }
    String first = folders.getFirst();
    int common = Arrays.mismatch(first.toCharArray(), folders.getLast().toCharArray());
    return List.of(folderAbove(first.substring(0, common)));
  }

  /** A card may name any path, but no request may leave the data set's own address. */
  private static String folderAbove(String path) {
    String folder = path.substring(0, path.lastIndexOf('/') + 1);
    return folder.matches("(?s)(.*/)?\\.{0,2}/.*") ? "" : folder;
  }

  /** The size of one of the {@link #names}; −1 if it has not come with them. */
  long listedSize(String name) {
    return known.getOrDefault(name, -1L);
  }

  /** False if the names are only those that another program has left in the cache. */
  public boolean isListed() {
    return !snapshot.isGuessed();
  }

  /** The failure for something that is not among the {@link #names}. */
  public IOException lacking(String what) {
    return isListed() ? new ModelFileException("it lacks " + what) : new NotCachedException(what);
  }

  /** The {@code configs} of its README; missing if there are none. */
  public JsonNode configs() throws IOException {
    if (listedFolders.contains("") ? !known.containsKey(README) : !snapshot.hasAmongMany(README)) {
      return MissingNode.getInstance();
    }
    snapshot.fetchListed(List.of(README));

    try {
      return CardMetadata.read(snapshot.folder().resolve(README)).get("configs");
    } catch (IllegalArgumentException e) {
      throw new ModelFileException(
          "the configs of its README have " + e.getMessage() + "; download its files instead", e);
    }
  }

  /**
   * Fetches some files, and returns a folder that has only these.
   *
   * @param files the name of each in the data set, by its path in that folder
   */
  public Path folderOf(SortedMap<String, String> files) throws IOException {
    snapshot.fetchListed(files.values());
    Path folder = location(files);
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path link = folder.resolve(file.getKey());
      if (!Files.exists(link)) {
        try {
          // As the snapshot does it, since the user may have turned symbolic links off.
          Path target = snapshot.folder().resolve(file.getValue());
          CachedRepository.link(link, target, Files.isSymbolicLink(target));
        } catch (IOException e) {
          throw unwritable(e);
        }
      }
    }
    return folder;
  }

  public Path fetch(String file) throws IOException {
    snapshot.fetchListed(List.of(file));
    return snapshot.folder().resolve(file);
  }

  /**
   * A folder of files that are made from those of the data set, once. It appears whole or not at
   * all.
   *
   * @param key all that decides the content, as values of JSON
   * @param content writes the files into an empty folder
   */
  public Path derivedFolder(List<?> key, CacheFiles.Writer content) throws IOException {
    Path folder = location(key);
    if (Files.isDirectory(folder)) {
      return folder;
    }
    Path draft = folder.resolveSibling("." + UUID.randomUUID() + ".tmp");
    try {
      content.write(Files.createDirectories(draft));
      Files.move(draft, folder, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileSystemException e) {
      // Another process may have been faster.
      if (!Files.isDirectory(folder)) {
        throw unwritable(e);
      }
    } finally {
      Platform.current().files().deleteTreeUnlessInUse(draft);
    }
    return folder;
  }

  private Path location(Object key) throws IOException {
    String repository = snapshot.name().repository();
    return own.resolve(hash(key)).resolve(repository.substring(repository.indexOf('/') + 1));
  }

  private static String hash(Object key) throws IOException {
    return HexFormat.of().formatHex(Sha256.of(JSON.writeValueAsBytes(key)), 0, 8);
  }

  private static IOException unwritable(IOException cause) {
    return new ModelFileException(
        "the cache cannot be written (" + cause + "); HF_HUB_CACHE can name another folder", cause);
  }
}
