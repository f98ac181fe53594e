package org.estafette.format.hub;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.estafette.format.ModelFileException;
import org.estafette.format.hub.Snapshot.NotCachedException;
import org.estafette.platform.Platform;
import org.estafette.platform.Sha256;

/**
 * One commit of a data set. Beside its snapshot, the cache keeps the list of its files, by which an
 * interrupted download is told from a whole one, and folders with the files or records that are
 * used.
 */
public final class DataSetFiles {
  private static final String README = "README.md";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Snapshot snapshot;
  private final Path own;
  private final List<String> names;
  private final boolean listed;

  public DataSetFiles(Snapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    this.own = snapshot.folder().resolve("../../estafette").normalize().resolve(commit());
    Path note = own.resolve("files.json");
    Set<String> all =
        Files.exists(note)
            ? Set.of(JSON.readValue(note.toFile(), String[].class))
            : snapshot.files();
    this.listed = all != null;
    this.names = all == null ? cached() : all.stream().sorted().toList();
    if (listed && !Files.exists(note)) {
      CachedRepository.note(note, JSON.writeValueAsString(names));
    }
  }

  public String commit() {
    return snapshot.name().revision();
  }

  HubName name() {
    return snapshot.name();
  }

  /** Where a file is if the cache has it. */
  Path inCache(String file) {
    return snapshot.folder().resolve(file);
  }

  /** Where the sizes of its files are kept. */
  Path sizesNote() {
    return own.resolve("sizes.json");
  }

  private List<String> cached() throws IOException {
    Path folder = snapshot.folder();
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> Platform.current().fileNames().withSlashes(folder.relativize(file)))
          .sorted()
          .toList();
    }
  }

  /** The paths of its files, with slashes. */
  public List<String> names() {
    return names;
  }

  /** False if the names are only those that another program has left in the cache. */
  public boolean isListed() {
    return listed;
  }

  /** The failure for something that is not among the {@link #names}. */
  public IOException lacking(String what) {
    return listed ? new ModelFileException("it lacks " + what) : new NotCachedException(what);
  }

  /** The {@code configs} of its README; missing if there are none. */
  public JsonNode configs() throws IOException {
    if (!names.contains(README)) {
      return MissingNode.getInstance();
    }
    snapshot.fetch(List.of(README));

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
    snapshot.fetch(files.values());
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

  /** Fetches one file. */
  public Path fetch(String file) throws IOException {
    snapshot.fetch(List.of(file));
    return snapshot.folder().resolve(file);
  }

  /** Writes files into an empty folder. */
  @FunctionalInterface
  public interface Content {
    void writeTo(Path folder) throws IOException;
  }

  /**
   * A folder of files that are made from those of the data set, once. It appears whole or not at
   * all.
   *
   * @param key all that decides the content, as values of JSON
   */
  public Path derivedFolder(List<?> key, Content content) throws IOException {
    Path folder = location(key);
    if (Files.isDirectory(folder)) {
      return folder;
    }
    Path draft = folder.resolveSibling("." + UUID.randomUUID() + ".tmp");
    try {
      content.writeTo(Files.createDirectories(draft));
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
    return own.resolve(HexFormat.of().formatHex(Sha256.of(JSON.writeValueAsBytes(key)), 0, 8))
        .resolve(repository.substring(repository.indexOf('/') + 1));
  }

  private static IOException unwritable(IOException cause) {
    return new ModelFileException(
        "the cache cannot be written (" + cause + "); HF_HUB_CACHE can name another folder", cause);
  }
}
