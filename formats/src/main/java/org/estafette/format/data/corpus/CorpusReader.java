package org.estafette.format.data.corpus;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.estafette.algorithm.data.Corpus;
import org.estafette.algorithm.data.Document;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.file.TextDetector;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.data.folder.SourceNames;
import org.estafette.format.data.folder.ZipScanner;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * Reads text from a file, a folder or a zip.
 *
 * <ul>
 *   <li>A file becomes one document. If it is longer than the limit, it is cut at the end of a
 *       line.
 *   <li>Each file in a folder becomes a document, except hidden and binary files. Its source is the
 *       first folder on its path. Links are followed.
 *   <li>A zip is treated like a folder. In a JDK's {@code src.zip}, each module is a source.
 *   <li>Text is converted to UTF-8 with LF line endings. A document's content decides whether it is
 *       used for training or validation.
 * </ul>
 */
public final class CorpusReader {
  private final long maxBytes;
  private final ReadProgress progress;
  private final @Nullable TextDecoder decoder;
  private final Set<Path> excluded;

  private CorpusReader(
      long maxBytes, ReadProgress progress, @Nullable TextDecoder decoder, Set<Path> excluded) {
    if (maxBytes < 1) {
      throw new IllegalArgumentException("maxBytes=" + maxBytes + " (expected >= 1)");
    }
    this.maxBytes = maxBytes;
    this.progress = progress;
    this.decoder = decoder;
    this.excluded = excluded;
  }

  /**
   * @param maxBytes maximum amount of text, above 0
   * @param encoding of files that are not Unicode; "auto" to recognise it
   * @param progress receives the progress of reading
   * @param excluded absolute paths of the folders to skip
   */
  public CorpusReader(long maxBytes, String encoding, ReadProgress progress, Set<Path> excluded) {
    this(maxBytes, progress, new TextDecoder(encoding, false), excluded);
  }

  /** A reader for runs that began with rules 2: it normalizes text to NFC. */
  public static CorpusReader composing(
      long maxBytes, String encoding, ReadProgress progress, Set<Path> excluded) {
    return new CorpusReader(maxBytes, progress, new TextDecoder(encoding, true), excluded);
  }

  /**
   * A reader for runs started by release 0.1.0, which must see the same data when resumed: it
   * leaves bytes unconverted, ignores links, reads the hidden files of a zip, and splits documents
   * by name.
   */
  public static CorpusReader ofFirstRelease(long maxBytes, ReadProgress progress) {
    return new CorpusReader(maxBytes, progress, null, Set.of());
  }

  /**
   * The Java sources of the running JDK.
   *
   * @throws UnreadableDataException if it has none
   */
  public static Path jdkSources() throws UnreadableDataException {
    return jdkSources(Path.of(System.getProperty("java.home")));
  }

  static Path jdkSources(Path javaHome) throws UnreadableDataException {
    Path zip = javaHome.resolve("lib").resolve("src.zip");
    if (!Files.isRegularFile(zip)) {
      throw new UnreadableDataException(
          zip.toString(),
          "without --data, training reads the Java sources that come with the JDK, and this JDK has"
              + " none. Name a text file, a folder or a zip: --data PATH; or install the sources of"
              + " this JDK");
    }
    return zip;
  }

  /**
   * Reads a file, a folder or a zip.
   *
   * @throws UnreadableDataException if that fails or there is no text
   */
  public LoadedCorpus read(Path path) throws UnreadableDataException {
    if (Files.isDirectory(path)) {
      FolderScanner folder = FolderScanner.of(path, decoder != null, excluded);
      return read(path, folder.candidates(), folder.notices());
    }
    if (Files.isRegularFile(path) && isZip(path)) {
      try (ZipScanner zip = ZipScanner.open(path)) {
        return read(path, zip.candidates(decoder == null), List.of());
      }
    }
    return readFile(path);
  }

  private LoadedCorpus read(Path path, List<DocumentCandidate> candidates, List<Notice> found)
      throws UnreadableDataException {
    List<DocumentCandidate> named =
        decoder == null
            ? candidates
            : candidates.stream().map(DocumentCandidate::composed).toList();
    SourceNames sources = SourceNames.of(fileName(path), named);
    DocumentSelector selection =
        DocumentSelector.of(named, sources, maxBytes, this::binaryAt, progress);
    if (selection.documents().isEmpty()) {
      throw new UnreadableDataException(
          path.toString(),
          String.format(
              Locale.ROOT,
              "there is no text in its %,d files (%s)",
              candidates.size(),
              selection.tally()));
    }
    List<Notice> notices = new ArrayList<>(found);
    notices.addAll(selection.notices(maxBytes));
    List<Document> documents = decoded(selection.documents(), notices);
    return new LoadedCorpus(new Corpus(documents), notices);
  }

  private List<Document> decoded(List<Document> documents, List<Notice> notices) {
    if (decoder == null) {
      return documents;
    }
    List<Document> decoded = decoder.decode(documents);
    notices.addAll(decoder.notices());
    return decoded;
  }

  private int binaryAt(byte[] content) {
    return decoder == null ? TextDetector.binaryAt(content) : TextDecoder.binaryAt(content);
  }

  private LoadedCorpus readFile(Path path) throws UnreadableDataException {
    String file = path.toString();
    long size = Math.max(size(path), DataFile.unpackedSize(path));
    long limit = Math.min(maxBytes, StreamReader.MAX_BYTES);
    byte[] content =
        StreamReader.read(
            file,
            (int) Math.min(size, limit),
            () -> DataFile.unpacked(() -> Files.newInputStream(path), false));
    int binaryAt = binaryAt(content);
    if (binaryAt >= 0) {
      throw notText(path, binaryAt);
    }
    if (content.length == 0) {
      throw new UnreadableDataException(file, "it is empty");
    }
    List<Notice> notices = new ArrayList<>();
    Document document =
        decoded(List.of(new Document(fileName(path), fileName(path), content)), notices).getFirst();
    if (size > limit) {
      document =
          new Document(
              document.source(), document.name(), wholeLines(document.bytes()), document.key());
      notices.add(
          Notice.plain(
              String.format(
                  Locale.ROOT,
                  "read only the first %,d of %,d bytes: the limit is %,d bytes",
                  document.size(),
                  size,
                  limit)));
    }
    progress.on(document.size(), document.size(), 1);
    return new LoadedCorpus(new Corpus(List.of(document)), notices);
  }

  static UnreadableDataException notText(Path path, int binaryAt) {
    return new UnreadableDataException(
        path.toString(), binaryAt, "it is not text (zero bytes or many control characters)", null);
  }

  private static byte[] wholeLines(byte[] content) {
    int end = content.length;
    while (end > 0 && content[end - 1] != '\n') {
      end--;
    }
    return end == 0 ? content : Arrays.copyOf(content, end);
  }

  static long size(Path path) throws UnreadableDataException {
    try {
      if (!Files.isRegularFile(path) && Files.exists(path)) {
        throw new UnreadableDataException(path.toString(), "it is neither a file nor a folder");
      }
      return Files.size(path);
    } catch (IOException e) {
      throw UnreadableDataException.wrap(path.toString(), 0, e);
    }
  }

  public static boolean isZip(Path path) {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] head = in.readNBytes(4);
      // A zip begins with a local file header or, if it is empty, with the end record.
      return head.length == 4
          && head[0] == 'P'
          && head[1] == 'K'
          && ((head[2] == 3 && head[3] == 4) || (head[2] == 5 && head[3] == 6));
    } catch (IOException e) {
      return false; // read() will fail in the same way and report it.
    }
  }

  public static String fileName(Path path) {
    Path name = path.toAbsolutePath().normalize().getFileName();
    return name == null ? path.toString() : name.toString();
  }
}
