package org.estafette.format.data.folder;

import java.text.Normalizer;
import java.util.Comparator;
import java.util.List;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.UnreadableDataException;

/**
 * A file that may become a document.
 *
 * @param name path below the root, with slashes
 * @param size in bytes, according to the folder or zip
 * @param changed modification time in milliseconds; for a zip entry, that of the zip
 * @param content reads the file
 * @param stream opens the file for streaming
 */
public record DocumentCandidate(
    String name, long size, long changed, Content content, StreamReader.Opener stream) {
  private static final long KEY = CounterRandom.key("choice of documents");

  /**
   * The order in which files are chosen if not all are wanted: the same in every run, and mixed.
   */
  public static final Comparator<DocumentCandidate> BY_HASH =
      Comparator.<DocumentCandidate>comparingLong(
              file -> CounterRandom.key(KEY, CounterRandom.key(file.name())))
          .thenComparing(DocumentCandidate::name);

  /**
   * A file whose content is the whole of its stream.
   *
   * @param label names it in messages
   */
  public static DocumentCandidate of(
      String label, String name, long size, long changed, StreamReader.Opener stream) {
    int most = (int) Math.min(size, StreamReader.MAX_BYTES);
    return new DocumentCandidate(
        name, size, changed, () -> StreamReader.read(label, most, stream), stream);
  }

  @FunctionalInterface
  public interface Content {
    byte[] read() throws UnreadableDataException;
  }

  /**
   * A copy with its name in NFC: names decide which files are read under a size limit, and macOS
   * encodes accents differently.
   */
  public DocumentCandidate composed() {
    return new DocumentCandidate(
        Normalizer.normalize(name, Normalizer.Form.NFC), size, changed, content, stream);
  }

  public static List<String> names(List<DocumentCandidate> files) {
    return files.stream().map(DocumentCandidate::name).toList();
  }
}
