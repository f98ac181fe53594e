package org.estafette.format.data.folder;

import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.UnreadableDataException;

/** Lists the entries of a zip. Several threads may read their contents while it is open. */
public final class ZipScanner implements AutoCloseable {
  private final Path path;
  private final ZipFile zip;

  private ZipScanner(Path path, ZipFile zip) {
    this.path = path;
    this.zip = zip;
  }

  public static ZipScanner open(Path path) throws UnreadableDataException {
    try {
      return new ZipScanner(path, open(path.toFile()));
    } catch (IOException e) {
      throw new UnreadableDataException(
          path.toString(), 0, "it is not a valid zip: " + UnreadableDataException.reason(e), e);
    }
  }

  /** Falls back to IBM437, the format's default encoding for names, which Windows uses. */
  private static ZipFile open(File file) throws IOException {
    try {
      return new ZipFile(file);
    } catch (ZipException e) {
      try {
        return new ZipFile(file, Charset.forName("IBM437"));
      } catch (ZipException again) {
        throw e;
      }
    }
  }

  /**
   * Lists the entries, except those in the folder of a run.
   *
   * @param hidden whether to include the entries that {@link FolderScanner} would skip
   */
  public List<DocumentCandidate> candidates(boolean hidden) {
    List<DocumentCandidate> found = new ArrayList<>();
    List<String> runs = runs();
    for (ZipEntry entry : Collections.list(zip.entries())) {
      boolean skip =
          (!hidden && FolderScanner.skips(entry.getName()))
              || runs.stream().anyMatch(entry.getName()::startsWith);
      if (!entry.isDirectory() && entry.getSize() >= 0 && !skip) {
        found.add(
            new DocumentCandidate(
                entry.getName(),
                entry.getSize(),
                path.toFile().lastModified(),
                () -> read(entry),
                () -> zip.getInputStream(entry)));
      }
    }
    return found;
  }

  /** The folders of runs in it, each as the beginning of its entries' names. */
  public List<String> runs() {
    return zip.stream()
        .map(ZipEntry::getName)
        .filter(name -> ("/" + name).endsWith("/" + FolderScanner.RUN_MARK))
        .map(name -> name.substring(0, name.length() - FolderScanner.RUN_MARK.length()))
        .toList();
  }

  @Override
  public void close() throws UnreadableDataException {
    try {
      zip.close();
    } catch (IOException e) {
      throw UnreadableDataException.wrap(path.toString(), 0, e);
    }
  }

  private byte[] read(ZipEntry entry) throws UnreadableDataException {
    int size = (int) Math.min(entry.getSize(), StreamReader.MAX_BYTES);
    String name = path + "!" + entry.getName();
    byte[] content = StreamReader.read(name, size, () -> zip.getInputStream(entry));
    if (content.length != size) {
      throw new UnreadableDataException(
          name,
          content.length,
          "unexpected end of entry (expected " + size + " bytes, according to the zip's directory)",
          null);
    }
    return content;
  }
}
