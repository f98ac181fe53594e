package org.estafette.training.migration.reading;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.data.Corpus;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.DecodedStream;
import org.estafette.algorithm.data.Document;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.format.Reading;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.corpus.TextRequest;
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

/**
 * Reads a small text into memory as {@code data.rules} 1 to 5 do. Each file is a document, whose
 * name decides on its split by rules 1, and its text by the others.
 */
final class FormerDocuments {
  /** After so many files, those that were not text no longer count towards the limit. */
  private static final int BATCH = 512;

  /** Once this share of the limit is used, smaller files that would still fit are not sought. */
  private static final double FULL = 0.99;

  private final Path path;
  private final long limit;
  private final boolean raw;
  private final boolean composes;
  private final Charset encoding;

  private FormerDocuments(DatasetRequest request, Path path, long limit) {
    this.path = path;
    this.limit = limit;
    this.raw = Reading.RAW_BYTES.isIn(request);
    this.composes = Reading.LITERAL_TOKENIZER.isIn(request);
    this.encoding = TextDecoder.charset(request.get(TextRequest.ENCODING));
  }

  /** Reads a file, a folder or a zip, up to a limit of bytes. */
  static Corpus read(DatasetRequest request, Path path, long limit) throws IOException {
    FormerDocuments reader = new FormerDocuments(request, path, limit);
    if (Files.isDirectory(path)) {
      Set<Path> excluded = reader.raw ? Set.of() : TextRequest.outputFolders(request);
      return reader.files(FolderScanner.of(path, !reader.raw, excluded).candidates());
    }
    if (!DataPaths.isZip(path)) {
      return reader.file();
    }
    try (ZipScanner zip = ZipScanner.open(path)) {
      return reader.files(zip.candidates(reader.raw));
    }
  }

  /** If not all files fit, a hash of their names decides. */
  private Corpus files(List<DocumentCandidate> found) throws IOException {
    List<DocumentCandidate> files = new ArrayList<>(found);
    files.replaceAll(file -> raw ? file : file.composed());
    SourceNames sources = SourceNames.of(DataPaths.fileName(path), files);
    if (files.stream().mapToLong(DocumentCandidate::size).sum() > limit) {
      files.sort(DocumentCandidate.BY_HASH);
    }
    List<Document> documents = new ArrayList<>();
    long planned = 0;
    long kept = 0;
    int opened = 0;
    for (DocumentCandidate file : files) {
      long size = file.size();
      if (size > 0
          && size <= StreamReader.MAX_BYTES
          && planned < FULL * limit
          && planned + size <= limit) {
        byte[] content = file.content().read();
        if (binaryAt(content) < 0) {
          documents.add(document(sources.of(file.name()), file.name(), content));
          kept += content.length;
        }
        planned = ++opened % BATCH == 0 ? kept : planned + size;
      }
    }
    if (documents.isEmpty()) {
      throw new UnreadableDataException(path.toString(), "there is no text in its files");
    }
    documents.sort(
        (raw ? Comparator.comparing(Document::source) : Comparator.comparingLong(Document::key))
            .thenComparing(Document::name));
    return new Corpus(documents);
  }

  /** A file that is longer than the limit is cut at the end of a line. */
  private Corpus file() throws IOException {
    long size = Math.max(DataPaths.size(path), DataFile.unpackedSize(path));
    int length = (int) Math.min(size, Math.min(limit, StreamReader.MAX_BYTES));
    byte[] content =
        StreamReader.read(
            path.toString(),
            length,
            () -> DataFile.unpacked(() -> Files.newInputStream(path), false));
    int binaryAt = binaryAt(content);
    if (binaryAt >= 0) {
      throw UnreadableDataException.notText(path.toString(), binaryAt);
    }
    // The limit may fall within a character, which has up to four bytes.
    while (!raw
        && size > length
        && length - content.length < 3
        && DecodedStream.lenient(content, encoding).endsWith("\uFFFD")) {
      content = Arrays.copyOf(content, content.length - 1);
    }
    String name = DataPaths.fileName(path);
    Document whole = document(name, name, content);
    int end = whole.size();
    while (size > length && end > 0 && whole.bytes()[end - 1] != '\n') {
      end--;
    }
    byte[] lines = Arrays.copyOf(whole.bytes(), end == 0 ? whole.size() : end);
    return new Corpus(List.of(new Document(name, name, lines, whole.key())));
  }

  private int binaryAt(byte[] content) {
    return raw ? TextDetector.binaryAt(content) : TextDecoder.binaryAt(content, encoding);
  }

  private Document document(String source, String name, byte[] content)
      throws UnreadableDataException {
    if (raw) {
      return new Document(source, name, content);
    }
    try {
      byte[] utf8 = TextDecoder.utf8(content, encoding);
      TextKey key = new TextKey();
      key.add(utf8);
      return new Document(source, name, composes ? UnicodeText.composed(utf8) : utf8, key.value());
    } catch (IOException e) {
      throw UnreadableDataException.wrap(name + " of " + path, 0, e);
    }
  }
}
