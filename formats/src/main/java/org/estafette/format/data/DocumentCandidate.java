package org.estafette.format.data;

import java.text.Normalizer;
import java.util.List;

/**
 * A file that may become a document.
 *
 * @param name path below the root, with slashes
 * @param size in bytes, according to the folder or zip
 * @param changed modification time in milliseconds; for a zip entry, that of the zip
 * @param content reads the file
 * @param stream opens the file for streaming
 */
record DocumentCandidate(
    String name, long size, long changed, Content content, StreamReader.Opener stream) {
  @FunctionalInterface
  interface Content {
    byte[] read() throws UnreadableDataException;
  }

  /**
   * A copy with its name in NFC: names decide which files are read under a size limit, and macOS
   * encodes accents differently.
   */
  DocumentCandidate composed() {
    return new DocumentCandidate(
        Normalizer.normalize(name, Normalizer.Form.NFC), size, changed, content, stream);
  }

  static List<String> names(List<DocumentCandidate> files) {
    return files.stream().map(DocumentCandidate::name).toList();
  }
}
