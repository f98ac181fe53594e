package org.estafette.format.data.corpus;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.commons.io.function.IOPredicate;
import org.apache.commons.io.input.ProxyInputStream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.format.data.file.CsvRecords;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.ParquetRecords;
import org.estafette.format.data.file.Records;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.file.TextKey;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.data.folder.SourceNames;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.UnsupportedFormats;
import org.estafette.format.data.folder.ZipScanner;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.FileVersion;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents of a file, a folder or a zip one after another, so that they need not fit in
 * memory: whole texts, and the records of JSON and of tables. Files are decompressed on the fly.
 */
public final class CorpusStream implements AutoCloseable {
  /** Texts up to this size are read once; longer ones need a first pass for size and checksum. */
  private static final int SINGLE_PASS_BYTES = 1 << 26;

  /**
   * The limit that replaces {@link #SINGLE_PASS_BYTES} after {@link #sample}, when longer texts
   * need no first pass.
   */
  private static final int STREAMED_BYTES = 1 << 21;

  /** Files are sampled only if the sample can be this many times as large as the largest file. */
  private static final int SAMPLE_PARTS = 16;

  /** A sample of files has room for at least this many files of the mean size. */
  private static final int SAMPLE_FILES = 500;

  /** Shards tend to be alike, so a few notices stand for all. */
  private static final int MAX_CSV_NOTICES = 4;

  /** Opens rows of Parquet, as {@link ParquetRecords#open} does. */
  @FunctionalInterface
  public interface ParquetOpener {
    Records open(Set<String> wanted, boolean nested) throws UnreadableDataException;
  }

  private record Piece(String label, ParquetOpener parquet) {}

  private final Path path;
  private final boolean single;
  private final String field;
  private final @Nullable ZipScanner zip;
  private final List<DocumentCandidate> files;
  private final long size;
  private final SourceNames sources;
  private final List<Notice> notices;
  private final Map<String, StreamedDocument> largeDocuments = new HashMap<>();

  private final FileOptions options;

  /** The format of each file; null if the files are not sorted by their names. */
  private final @Nullable Function<DocumentCandidate, DataFile> formats;

  /** The encoding of the files that have no byte-order mark. */
  private final Charset encoding;

  private final Map<String, List<Notice>> csvNotices = new TreeMap<>();

  private boolean rewritten;
  private long read;
  private long reported;
  private final HeapGrowth heap = new HeapGrowth();

  /** The files that are read, if {@link #sample} has been called. */
  private @Nullable List<DocumentCandidate> sampled;

  private @Nullable Piece piece;
  private long unsampledSize;
  private @Nullable DocumentCandidate current;
  private long recordsWithoutText;
  private int binaryFiles;

  /** Files of records that were read as plain text. */
  private int readAsText;

  private CorpusStream(
      Path path,
      boolean single,
      FileOptions options,
      @Nullable ZipScanner zip,
      List<DocumentCandidate> files,
      List<Notice> notices,
      @Nullable Function<DocumentCandidate, DataFile> formats) {
    this.options = options;
    this.formats = formats;
    this.path = path;
    this.single = single;
    this.field = options.field();
    this.encoding = TextDecoder.charset(options.encoding());
    this.zip = zip;
    this.files = new ArrayList<>(files);
    this.files.sort(Comparator.comparing(file -> file.composed().name()));
    this.size = files.stream().mapToLong(DocumentCandidate::size).sum();
    this.sources =
        SourceNames.of(
            DataPaths.fileName(path), files.stream().map(DocumentCandidate::composed).toList());
    this.notices = new ArrayList<>(notices);
  }

  static CorpusStream open(Path path, FileOptions options) throws UnreadableDataException {
    if (Files.isDirectory(path)) {
      FolderScanner folder = FolderScanner.of(path, options);
      return new CorpusStream(
          path, false, options, null, folder.candidates(), folder.notices(), null);
    }
    if (Files.isRegularFile(path) && DataPaths.isZip(path)) {
      ZipScanner zip = ZipScanner.open(path);
      return new CorpusStream(path, false, options, zip, zip.candidates(false), List.of(), null);
    }
    long size = DataPaths.size(path);
    StreamReader.Opener stream = () -> Files.newInputStream(path);
    long changed = path.toFile().lastModified();
    DocumentCandidate file =
        DocumentCandidate.of(path.toString(), DataPaths.fileName(path), size, changed, stream);
    return new CorpusStream(path, true, options, null, List.of(file), List.of(), null);
  }

  /**
   * A piece of a file that may not be on this disk.
   *
   * @param label names it in messages
   * @param parquet opens it if it has that format
   */
  public static CorpusStream ofPiece(
      String label,
      DocumentCandidate piece,
      DataFile format,
      FileOptions options,
      ParquetOpener parquet) {
    CorpusStream stream =
        new CorpusStream(Path.of(""), true, options, null, List.of(piece), List.of(), _ -> format);
    stream.sampled = stream.files;
    stream.piece = new Piece(label, parquet);
    return stream;
  }

  /** Some of the files, in the given formats. It can be read while this stream is open. */
  CorpusStream only(List<String> names, Function<DocumentCandidate, DataFile> formats) {
    Set<String> chosen = Set.copyOf(names);
    List<DocumentCandidate> some = files.stream().filter(f -> chosen.contains(f.name())).toList();
    return new CorpusStream(path, single, options, zip, some, notices, formats);
  }

  public Path path() {
    return path;
  }

  public List<DocumentCandidate> files() {
    return files;
  }

  /** Whether the path is one file, not a folder or a zip. */
  public boolean isSingle() {
    return single;
  }

  public boolean isZip() {
    return zip != null;
  }

  /**
   * Prepares for {@code SampledText}, which applies the limit itself and takes neither the key nor
   * the size of a long text from here. Of very many small texts, enough are chosen by a hash of
   * their names, so that the others need not be opened.
   */
  void sample(long limit) {
    List<DocumentCandidate> texts =
        files.stream().filter(file -> !SkippedData.isMediaOrProgram(file.name())).toList();
    LongSummaryStatistics sizes =
        texts.stream().mapToLong(DocumentCandidate::size).summaryStatistics();
    long wanted =
        Math.max(
            limit,
            Math.max(SAMPLE_PARTS * sizes.getMax(), (long) (SAMPLE_FILES * sizes.getAverage())));
    if (wanted >= sizes.getSum() || !isPlain()) {
      sampled = files;
      return;
    }
    List<DocumentCandidate> byHash = new ArrayList<>(texts);
    byHash.sort(Comparator.comparing(DocumentCandidate::composed, DocumentCandidate.BY_HASH));
    Set<String> chosen = new HashSet<>();
    long sum = 0;
    for (DocumentCandidate file : byHash) {
      if (sum + file.size() > wanted) {
        break;
      }
      sum += file.size();
      chosen.add(file.name());
    }
    sampled = files.stream().filter(file -> chosen.contains(file.name())).toList();
    unsampledSize = sizes.getSum() - sum;
  }

  /** The size of the texts that {@link #sample} has left out. */
  public long unsampledSize() {
    return unsampledSize;
  }

  public long sampledSize() {
    return toRead().stream().mapToLong(DocumentCandidate::size).sum();
  }

  private List<DocumentCandidate> toRead() {
    return sampled == null ? files : sampled;
  }

  public DocumentCandidate currentFile() {
    return Objects.requireNonNull(current);
  }

  /** Where a file is on the disk; for an entry of a zip, that is the zip. */
  public Path location(DocumentCandidate file) {
    return (single || zip != null ? path : path.resolve(file.name())).toAbsolutePath().normalize();
  }

  /** Says now and then how far the reading has come, and sees to it that the heap stays small. */
  public void report(ReadProgress progress, int documents) {
    if (Math.abs(read - reported) >= DocumentChunk.BYTES) {
      reported = read;
      progress.on(read(), size() + 1, documents);
      heap.check();
    }
  }

  /** From now on, all text is read in NFC, and that of records with line feeds. */
  public void rewrite() {
    rewritten = true;
  }

  /** Whether all files are plain text, and none but a single one is compressed. */
  boolean isPlain() {
    return files.stream().allMatch(file -> format(file) == DataFile.TEXT && !needsUnpacking(file));
  }

  /** The size of a text is known only if it is not compressed, or is a single gzip file. */
  private boolean needsUnpacking(DocumentCandidate file) {
    boolean gzip = file.name().toLowerCase(Locale.ROOT).endsWith(".gz");
    return gzip ? !single : formats != null && DataFile.isPacked(file.name());
  }

  /** Estimated bytes of the text that is read, without reading it. */
  public long textSize() {
    return single ? Math.max(size(), DataFile.unpackedSize(path)) : sampledSize();
  }

  /** Total size of the files, without decompressing gzip. */
  public long size() {
    return size;
  }

  /** How many of the {@link #size} bytes have been read. */
  public long read() {
    return Math.min(read, size());
  }

  /** Counts the bytes {@link #read} from an earlier number again. */
  public void rewind(long bytes) {
    read = bytes;
  }

  /** A fingerprint of the data: names, sizes and modification times of all files. */
  String identity() {
    StringBuilder all = new StringBuilder(path.toAbsolutePath().normalize().toString());

    for (DocumentCandidate file : files) {
      all.append('\n').append(file.name()).append('\t').append(file.size());
      all.append('\t').append(file.changed());
    }
    return all.toString();
  }

  /** What the file system says of all files. Unlike their times, it changes with every write. */
  String versions() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : files.stream().map(this::location).distinct().toList()) {
      all.append(FileVersion.of(file)).append('\n');
    }
    return all.toString();
  }

  public void read(StreamedDocument.Sink sink) throws UnreadableDataException {
    read(toRead(), sink);
  }

  public void read(List<DocumentCandidate> some, StreamedDocument.Sink sink)
      throws UnreadableDataException {
    read = 0;
    binaryFiles = 0;
    readAsText = 0;
    recordsWithoutText = 0;
    for (DocumentCandidate file : some) {
      current = file;
      long before = read;
      if (file.size() > 0 && !read(file, sink)) {
        return;
      }
      read = before + file.size();
    }
  }

  /** The failure for files in which no document was found. */
  public UnreadableDataException withoutText() {
    List<String> names = DocumentCandidate.names(files);
    return new UnreadableDataException(
        path.toString(),
        "there is no text in "
            + (single || names.isEmpty() ? "it" : SplitFiles.listed(names))
            + " (expected text, JSON, CSV, Parquet or Arrow)");
  }

  /** Whether the last read has skipped a file that is not text. */
  public boolean skippedBinary() {
    return binaryFiles > 0;
  }

  public long recordsWithoutText() {
    return recordsWithoutText;
  }

  /** Notices for the user about the last read, one sentence each. */
  public List<Notice> notices() {
    List<Notice> all = new ArrayList<>(notices);
    List<Notice> ofCsv = csvNotices.values().stream().flatMap(List::stream).toList();
    ofCsv.stream().limit(MAX_CSV_NOTICES).forEach(all::add);
    if (ofCsv.size() > MAX_CSV_NOTICES) {
      all.add(Notice.note("and " + (ofCsv.size() - MAX_CSV_NOTICES) + " more such notes"));
    }
    if (binaryFiles > 0) {
      all.add(Notice.plain(Texts.format("skipped %,d files that are not text", binaryFiles)));
    }
    if (readAsText > 0) {
      all.add(
          Notice.plain(
              Texts.format(
                  "read %,d files of records as plain text, because they have no \"%s\""
                      + " (data.field)",
                  readAsText, field)));
    }
    if (recordsWithoutText > 0) {
      all.add(
          Notice.plain(
              Texts.format("skipped %,d records without \"%s\"", recordsWithoutText, field)));
    }
    return all;
  }

  private boolean read(DocumentCandidate file, StreamedDocument.Sink sink)
      throws UnreadableDataException {
    String source = sources.of(file.composed().name());
    boolean hasRecords = hasRecords(file);
    if (hasRecords) {
      boolean[] found = {false};
      try {
        return records(
            file,
            source,
            document -> {
              found[0] = true;
              return sink.accept(rewritten ? document.rewritten() : document);
            });
      } catch (UnreadableDataException e) {
        if (found[0] || isMostlyRecords()) {
          UnsupportedFormats.checkDownloaded(label(file), file.size(), file.stream());
          throw e;
        }
        // A stray file among texts, such as test data in a source tree: read it as text.
      }
    }
    StreamedDocument text = text(file, source);
    readAsText += hasRecords && text != null ? 1 : 0;
    return text == null || sink.accept(text);
  }

  public DataFile format(DocumentCandidate file) {
    if (formats != null) {
      return formats.apply(file);
    }
    return single ? DataFile.of(path) : DataFile.within(file.name());
  }

  /**
   * Whether record files make up at least half the data; a file without the text field is then an
   * error.
   */
  public boolean isMostlyRecords() {
    return 2 * files.stream().filter(this::hasRecords).mapToLong(DocumentCandidate::size).sum()
        >= size;
  }

  private boolean records(DocumentCandidate file, String source, StreamedDocument.Sink sink)
      throws UnreadableDataException {
    RecordTexts texts = new RecordTexts(label(file), field);
    IOPredicate<Records> reader =
        rows -> {
          if (sampled != null) {
            rows.decodeJson();
          }
          return texts.read(rows, source, sink);
        };
    boolean more = records(file, Set.of(field), false, reader);
    recordsWithoutText += texts.recordsWithoutText();
    return more;
  }

  /**
   * Opens a file that {@link #hasRecords} for a reader, and returns its answer.
   *
   * @param nested whether columns may hold more than strings
   */
  public boolean records(
      DocumentCandidate file, Set<String> wanted, boolean nested, IOPredicate<Records> reader)
      throws UnreadableDataException {
    try (InputStream in = stream(file);
        Records records =
            format(file) == DataFile.PARQUET
                ? parquet(file, wanted, nested)
                : format(file).open(label(file), in, encoding, options.csv(), wanted, nested)) {
      boolean more = reader.test(records);
      if (records instanceof CsvRecords csv) {
        csvNotices.put(file.name(), csv.notices());
      }
      return more;
    } catch (IOException e) {
      throw UnreadableDataException.wrap(label(file), 0, e);
    }
  }

  public boolean hasRecords(DocumentCandidate file) {
    return format(file) != DataFile.TEXT;
  }

  private Records parquet(DocumentCandidate file, Set<String> wanted, boolean nested)
      throws UnreadableDataException {
    if (piece != null) {
      return piece.parquet().open(wanted, nested);
    }
    if (zip != null) {
      throw new UnreadableDataException(
          label(file), "Parquet files cannot be read from a zip; extract it first");
    }
    long before = read;
    return ParquetRecords.open(
        single ? path : path.resolve(file.name()),
        wanted,
        nested,
        share -> read = before + (long) (share * file.size()));
  }

  /** The text of a file; null if it has none. */
  private @Nullable StreamedDocument text(DocumentCandidate file, String source)
      throws UnreadableDataException {
    StreamedDocument known = largeDocuments.get(file.name());
    if (known != null) {
      return known;
    }
    long before = read;
    try (InputStream in = stream(file)) {
      int whole = sampled == null ? SINGLE_PASS_BYTES : STREAMED_BYTES;
      byte[] content = in.readNBytes(whole);
      int binaryAt = TextDecoder.binaryAt(content, encoding);
      if (binaryAt >= 0) {
        if (single && piece == null) {
          throw UnreadableDataException.notText(path.toString(), binaryAt);
        }
        binaryFiles++;
        return null;
      }
      if (content.length < whole) {
        byte[] text = composedIfWanted(TextDecoder.utf8(content, encoding));
        return text.length == 0 ? null : StreamedDocument.of(source, text);
      }
      read = before;
      StreamedDocument text =
          sampled == null
              ? scanLarge(file, source)
              : new StreamedDocument(source, 0, file.size(), sink -> pieces(file, sink));
      largeDocuments.put(file.name(), text);
      return text;
    } catch (IOException e) {
      throw UnreadableDataException.wrap(label(file), read, e);
    }
  }

  private byte[] composedIfWanted(byte[] text) {
    return rewritten ? UnicodeText.composed(text) : text;
  }

  private StreamedDocument scanLarge(DocumentCandidate file, String source)
      throws UnreadableDataException {
    TextKey key = new TextKey();
    long[] size = {0};
    long before = read;
    pieces(
        file,
        piece -> {
          key.add(piece);
          size[0] += piece.length;
          return true;
        });
    read = before;
    return new StreamedDocument(source, key.value(), size[0], reader -> pieces(file, reader));
  }

  private void pieces(DocumentCandidate file, StreamedDocument.Reader reader)
      throws UnreadableDataException {
    try (InputStream in = stream(file)) {
      new PieceReader(TextDecoder.open(in, encoding), StreamedDocument.PIECE)
          .forEach(piece -> reader.accept(composedIfWanted(UnicodeText.lineFeeds(piece))));
    } catch (IOException e) {
      throw UnreadableDataException.wrap(label(file), read, e);
    }
  }

  private InputStream stream(DocumentCandidate file) throws IOException {
    return DataFile.unpacked(() -> counted(file.stream().open()), formats != null);
  }

  public String label(DocumentCandidate file) {
    if (piece != null) {
      return piece.label();
    }
    return single ? path.toString() : path + (zip == null ? "/" : "!") + file.name();
  }

  @Override
  public void close() throws UnreadableDataException {
    if (zip != null) {
      zip.close();
    }
  }

  private InputStream counted(InputStream in) {
    return new ProxyInputStream(in) {
      @Override
      protected void afterRead(int count) {
        read += Math.max(0, count);
      }
    };
  }
}
