package org.estafette.format.data.corpus;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.estafette.algorithm.data.Corpus;
import org.estafette.algorithm.data.DecodedStream;
import org.estafette.algorithm.data.Document;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.file.TextDetector;
import org.estafette.format.data.file.TextKey;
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
  private final @Nullable Charset decoder;
  private final boolean composes;
  private final Set<Path> excluded;

  private CorpusReader(
      long maxBytes,
      ReadProgress progress,
      @Nullable Charset decoder,
      boolean composes,
      Set<Path> excluded) {
    if (maxBytes < 1) {
      throw new IllegalArgumentException("maxBytes=" + maxBytes + " (expected >= 1)");
    }
    this.maxBytes = maxBytes;
    this.progress = progress;
    this.decoder = decoder;
    this.composes = composes;
    this.excluded = excluded;
  }

  /**
   * @param maxBytes maximum amount of text, above 0
   * @param encoding the value of {@code data.encoding}
   * @param progress receives the progress of reading
   * @param excluded absolute paths of the folders to skip
   */
  public CorpusReader(long maxBytes, String encoding, ReadProgress progress, Set<Path> excluded) {
    this(maxBytes, progress, TextDecoder.charset(encoding), false, excluded);
  }

  /** A reader for runs that began with rules 2: it normalizes text to NFC. */
  public static CorpusReader composing(
      long maxBytes, String encoding, ReadProgress progress, Set<Path> excluded) {
    return new CorpusReader(maxBytes, progress, TextDecoder.charset(encoding), true, excluded);
  }

  /**
   * A reader for runs started by release 0.1.0, which must see the same data when resumed: it
   * leaves bytes unconverted, ignores links, reads the hidden files of a zip, and splits documents
   * by name.
   */
  public static CorpusReader ofFirstRelease(long maxBytes, ReadProgress progress) {
    return new CorpusReader(maxBytes, progress, null, false, Set.of());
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
    List<Document> documents = decoded(path + "/", selection.documents());
    return new LoadedCorpus(new Corpus(documents), notices);
  }

  /** Converts the documents and orders them by content hash. */
  private List<Document> decoded(String folder, List<Document> documents)
      throws UnreadableDataException {
    if (decoder == null) {
      return documents;
    }
    List<Document> decoded = new ArrayList<>();
    for (Document document : documents) {
      try {
        byte[] utf8 = TextDecoder.utf8(document.bytes(), decoder);
        byte[] bytes = composes ? UnicodeText.composed(utf8) : utf8;
        TextKey key = new TextKey();
        key.add(bytes);
        decoded.add(new Document(document.source(), document.name(), bytes, key.value()));
      } catch (IOException e) {
        throw UnreadableDataException.wrap(folder + document.name(), 0, e);
      }
    }
    decoded.sort(Comparator.comparingLong(Document::key).thenComparing(Document::name));
    return decoded;
  }

  private int binaryAt(byte[] content) {
    return decoder == null
        ? TextDetector.binaryAt(content)
        : TextDecoder.binaryAt(content, decoder);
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
    if (size > limit && decoder != null) {
      content = wholeCharacters(content, decoder);
    }
    Document document =
        decoded("", List.of(new Document(fileName(path), fileName(path), content))).getFirst();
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
        path.toString(),
        binaryAt,
        "it is not text (zero bytes or many control characters); if it is UTF-16, save it as UTF-8,"
            + " or set data.encoding",
        null);
  }

  /** The limit may fall within a character, which has up to four bytes. */
  private static byte[] wholeCharacters(byte[] content, Charset encoding) {
    byte[] whole = content;
    while (content.length - whole.length < 3
        && DecodedStream.lenient(whole, encoding).endsWith("\uFFFD")) {
      whole = Arrays.copyOf(whole, whole.length - 1);
    }
    return whole;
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
