package org.estafette.format.data.stream;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.data.chat.ChatData;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.DocumentChunk;
import org.estafette.format.data.corpus.TextPart;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.CsvForm;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.stream.Damage.Kind;
import org.estafette.format.data.stream.Damage.Unit;
import org.estafette.format.data.text.CorpusTokenizer;
import org.estafette.format.data.text.DocumentEncoder;
import org.estafette.format.data.text.DocumentSplitter;
import org.estafette.format.download.Retries;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Pieces of text and of records: the lines that begin in a range of a file, some row groups of
 * Parquet, or what an {@link Unpacker} cuts. A file in any other form is one piece. The largest
 * file of a kind decides for all, since the others may be far away.
 */
final class TextPieces implements Pieces {

  /** The first guess of how far the last line goes beyond its piece. */
  private static final int FIRST_TAIL = 1 << 10;

  /** A file with fewer pieces than this mixes better whole than in a chain. */
  private static final int FEWEST_CHAINED = 3;

  /** The bytes of a file that show its form. */
  private static final int HEAD = 1 << 18;

  /** So many files of a kind may be too damaged to decide for it. */
  private static final int ASKED = 4;

  /**
   * How the files of a kind are cut.
   *
   * @param bytes about those of a piece
   * @param inOrder whether an {@link Unpacker} reads them
   */
  private record Cut(long bytes, boolean inOrder) {
    static final Cut NONE = new Cut(Long.MAX_VALUE, false);
  }

  private final List<RangeFile> files;
  private final DatasetRequest request;

  /** See {@link Reading#PLAIN_PIECES}. */
  private final boolean plain;

  private final DocumentEncoder encoder;
  private final ParquetRanges parquet = new ParquetRanges();
  private final PackedFiles packed;

  /** How each file is cut, indexed by file. */
  private final Cut[] cuts;

  /** What reading has found, such as a title above a header, is said once. */
  private final Set<String> told = ConcurrentHashMap.newKeySet();

  TextPieces(List<RangeFile> files, DatasetRequest request, Tokenizer tokenizer)
      throws IOException {
    this.files = files;
    this.request = request;
    this.plain = Reading.PLAIN_PIECES.isIn(request);
    this.encoder = new DocumentEncoder(tokenizer, false);
    this.packed = new PackedFiles(files, TextRequest.notices(request));
    this.cuts = new Cut[files.size()];
    Map<String, List<Integer>> byKind =
        IntStream.range(0, files.size())
            .boxed()
            .sorted(Comparator.comparingLong(file -> -files.get(file).size()))
            .collect(Collectors.groupingBy(this::kind));
    for (List<Integer> alike : byKind.values()) {
      Cut cut = cut(alike);
      alike.forEach(file -> cuts[file] = cut);
    }
  }

  /**
   * @param alike the files of a kind, the largest first
   */
  private Cut cut(List<Integer> alike) throws IOException {
    for (int file : alike.subList(0, Math.min(ASKED, alike.size()))) {
      try {
        return cut(files.get(file));
      } catch (UnreadableDataException e) {
        checkDamage(e);
      }
    }
    return Cut.NONE; // Reading them will say what is wrong.
  }

  /** Rethrows a failure that does not mean that the data is damaged. */
  private static void checkDamage(UnreadableDataException failure) throws UnreadableDataException {
    RangeFile.Outage outage = RangeFile.Outage.behind(failure);
    if (outage != null) {
      throw outage.unreadable();
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof InterruptedException
          || cause instanceof InterruptedIOException
          || cause instanceof VirtualMachineError
          || cause instanceof LinkageError) {
        throw failure;
      }
    }
  }

  /**
   * @throws UnreadableDataException if the file is too damaged to tell
   */
  private Cut cut(RangeFile file) throws IOException {
    long usual = Pieces.bytesFor(files);
    boolean isPacked = DataFile.isPacked(file.name());
    if (file.format() == DataFile.PARQUET && !isPacked) {
      long group = Math.max(1, file.size() / Math.max(1, parquet.groups(file).size()));
      return new Cut(group * Math.max(1, Math.round((double) usual / group)), false);
    }
    if (!file.format().isText()) {
      return Cut.NONE;
    }
    boolean ranges = !isPacked && file.format() != DataFile.CSV;
    if (plain) {
      return ranges && hasLines(file, file.read(0, 1 << 16)) ? new Cut(usual, false) : Cut.NONE;
    }
    byte[] head = file.read(0, HEAD);
    if (ranges && SoundLines.begin(head, file.format())) {
      return new Cut(usual, false);
    }
    byte[] text = unpacked(file, head);
    boolean cuttable =
        file.format() == DataFile.CSV
            ? beginsWithHeader(text)
            : SoundLines.begin(text, file.format());
    return cuttable ? new Cut(Pieces.packedBytesFor(files), true) : Cut.NONE;
  }

  /** Only a header in the first line can head every piece. */
  private boolean beginsWithHeader(byte[] table) {
    String header = new String(table, StandardCharsets.UTF_8).lines().findFirst().orElse("");
    return CsvForm.of(
            header.replace("\uFEFF", ""),
            ',',
            request.get(TextRequest.FIELD)::equals,
            CsvForm.Rules.LITERAL)
        .found();
  }

  private static byte[] unpacked(RangeFile file, byte[] head) throws IOException {
    RangeFile.Ranges ranges =
        (from, length) -> Arrays.copyOfRange(head, (int) from, (int) from + length);
    try (Unpacker unpacker =
        new Unpacker(new RangeFile(file.name(), head.length, 0, file.format(), ranges), 1)) {
      Lines lines = unpacker.read(0);
      // The end of the head is no fault of the file, but a fault far before it is.
      boolean broken = lines.fault() != null && 2 * lines.fault().lost() > head.length;
      if ((broken && lines.text().length == 0) || Arrays.equals(head, new byte[head.length])) {
        throw new UnreadableDataException(file.name(), "its beginning is damaged");
      }
      return lines.text();
    }
  }

  /** Whether a file that begins like this can be cut after any line feed into plain pieces. */
  private static boolean hasLines(RangeFile file, byte[] head) {
    String text = new String(head, StandardCharsets.ISO_8859_1);
    int end = text.indexOf('\n');
    // UTF-16 and compressed files have zeros.
    return end >= 0
        && text.indexOf('\0') < 0
        && (file.format() == DataFile.TEXT
            || (text.substring(0, end).strip().endsWith("}") && !text.strip().startsWith("[")));
  }

  @Override
  public List<RangeFile> files() {
    return files;
  }

  @Override
  public int count(int file) {
    int count = (int) Math.max(1, Math.round((double) files.get(file).size() / cuts[file].bytes()));
    return cuts[file].inOrder() && count < FEWEST_CHAINED ? 1 : count;
  }

  @Override
  public boolean isChained(int file) {
    return cuts[file].inOrder() && count(file) > 1;
  }

  @Override
  public boolean holdChats() throws IOException {
    RangeFile largest = Collections.max(files, Comparator.comparingLong(RangeFile::size));
    int file = files.indexOf(largest);
    // A file that is read whole is only looked into, and a large one is not unpacked far.
    CorpusStream stream = open(file, 0, count(file) == 1 ? null : text(file, 0));
    return ChatData.isIn(stream, request, request.get(TextRequest.FIELD));
  }

  /** Unpacks the files of a chain side by side, since each may have a beginning to pass over. */
  @Override
  public void prepare(List<BlockPlan.Piece> next) throws IOException {
    List<Callable<Boolean>> lanes = new ArrayList<>();
    next.stream()
        .filter(piece -> isChained(piece.file()))
        .collect(Collectors.groupingBy(BlockPlan.Piece::file))
        .forEach((file, pieces) ->
            lanes.add(() -> {
              for (BlockPlan.Piece piece : pieces) {
                var _ = packed.read(piece, count(file));
              }
              return true;
            }));
    // Unpacking may compute for many seconds, which would hold up other virtual threads.
    ThreadFactory factory = Thread.ofPlatform().name("estafette-unpack-", 0).daemon().factory();
    try (ExecutorService threads = Executors.newThreadPerTaskExecutor(factory)) {
      for (Future<Boolean> lane : threads.invokeAll(lanes)) {
        lane.get();
      }
    } catch (InterruptedException e) {
      throw Retries.interrupted();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    }
  }

  @Override
  public void release(BlockPlan.Piece piece) {
    packed.release(piece);
  }

  @Override
  public void read(int file, int piece, Sink into, PieceDamage damage) throws IOException {
    long from = start(file, piece);
    long bytes = start(file, piece + 1) - from;
    long[] parts = {0};
    try {
      CorpusStream stream = open(file, piece, soundLines(file, piece, damage));
      tokenize(
          stream,
          file,
          piece,
          tokens -> {
            parts[0]++;
            into.add(tokens);
          });
      if (stream.skippedBinary()) {
        // A loss could make the first block take in others, which one of plain pieces must not.
        damage.add(Kind.UNREADABLE, Unit.PIECE, from, 1, bytes, plain ? 0 : 1, "it is not text");
      }
      if (stream.recordsWithoutText() > 0) {
        String reason = "there is no text in \"" + request.get(TextRequest.FIELD) + "\"";
        damage.add(Kind.RECORDS, Unit.PIECE, from, stream.recordsWithoutText(), 0, 0, reason);
      }
      tell(stream, file);
    } catch (Enough e) {
      // The sink has all that it wants.
    } catch (UnreadableDataException e) {
      checkDamage(e);
      // How far the reader has come is not known.
      damage.add(Unit.PIECE, from, bytes, parts[0] == 0 ? 1 : 0.5, e);
    }
  }

  /** The lines of a piece without the broken ones; null if its file is read as a stream. */
  private byte @Nullable [] soundLines(int file, int piece, PieceDamage damage) throws IOException {
    if (plain) {
      return count(file) == 1 ? null : text(file, piece);
    }
    Lines lines = lines(file, piece);
    if (lines == null) {
      return null;
    }
    if (lines.fault() instanceof Lines.Fault(String reason, long at, long lost)) {
      double share = (double) lost / (start(file, piece + 1) - start(file, piece));
      damage.add(
          Kind.UNREADABLE,
          lines.unit(),
          at,
          1,
          lost,
          lines.text().length == 0 ? 1 : Math.min(1, share),
          reason);
    }
    DataFile format = files.get(file).format();
    // A small file may be in a form of its own, such as UTF-16 or a JSON array.
    if (format == DataFile.CSV || (count(file) == 1 && !SoundLines.begin(lines.text(), format))) {
      return lines.text();
    }
    return new SoundLines(
            lines.text(), format, TextDecoder.charset(request.get(TextRequest.ENCODING)))
        .without(damage, lines.unit(), lines.first());
  }

  private void tokenize(CorpusStream stream, int file, int piece, Sink into) throws IOException {
    CorpusTokenizer tokenizer = new CorpusTokenizer(encoder, (tokens, _) -> into.add(tokens));
    // A text goes on in the pieces before and after this one, which a record does not.
    boolean isText = files.get(file).format() == DataFile.TEXT;
    Deque<TextPart> latest = new ArrayDeque<>();
    DocumentChunk.Sink sink =
        chunk -> {
          boolean goesOn = latest.isEmpty() && isText && piece > 0;
          Optional.ofNullable(latest.poll()).ifPresent(tokenizer::add);
          latest.add(
              new TextPart(
                  chunk.text(),
                  true,
                  new TextPart.Origin(chunk.file(), chunk.source(), chunk.key()),
                  goesOn ? 1 : chunk.offset(),
                  chunk.last()));
        };
    try {
      UnreadableDataException failure = null;
      try {
        DocumentSplitter.read(stream, sink);
      } catch (UnreadableDataException e) {
        // Plain pieces also lose the documents that still wait to be tokenized.
        if (plain) {
          throw e;
        }
        failure = e;
      }
      boolean ends = !isText || piece + 1 == count(file);
      latest.forEach(part ->
          tokenizer.add(
              new TextPart(part.text(), true, part.origin(), part.offset(), part.last() && ends)));
      tokenizer.flush();
      if (failure != null) {
        throw failure;
      }
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private void tell(CorpusStream stream, int file) {
    for (Notice notice : stream.notices()) {
      // What was skipped is told as damage.
      if (!notice.text().startsWith("skipped")
          && told.add(notice.text().replaceAll("[0-9,]", ""))) {
        TextRequest.notices(request)
            .accept(
                notice.withText("in a piece of " + files.get(file).name() + ", " + notice.text()));
      }
    }
  }

  /** The approximate offset of a piece in its file. */
  private long start(int file, int piece) {
    long size = files.get(file).size();
    return piece == count(file) ? size : size / count(file) * piece;
  }

  /** Null if the file is not read by lines. */
  private @Nullable Lines lines(int file, int piece) throws IOException {
    if (cuts[file].equals(Cut.NONE) || files.get(file).format() == DataFile.PARQUET) {
      return null;
    }
    return cuts[file].inOrder()
        ? packed.read(new BlockPlan.Piece(file, piece), count(file))
        : lines(files.get(file), start(file, piece), start(file, piece + 1));
  }

  private byte @Nullable [] text(int file, int piece) throws IOException {
    Lines lines = lines(file, piece);
    return lines == null ? null : lines.text();
  }

  /**
   * @param lines null to read the piece from its file
   */
  private CorpusStream open(int index, int piece, byte @Nullable [] lines) {
    RangeFile file = files.get(index);
    int count = count(index);
    long from = start(index, piece);
    long to = start(index, piece + 1);
    StreamReader.Opener content =
        lines == null
            ? () ->
                file.format() == DataFile.PARQUET ? InputStream.nullInputStream() : file.stream()
            : () -> new ByteArrayInputStream(lines);
    long size = lines == null ? to - from : lines.length;
    String label =
        file.name()
            + (lines == null || piece == 0 ? "" : Texts.format(", counted from byte %,d", from));
    return CorpusStream.ofPiece(
        label,
        DocumentCandidate.of(label, file.name(), size, file.changed(), content),
        file.format(),
        TextRequest.folderOptions(request, false),
        parquet.piece(file, piece, count));
  }

  /** The lines that begin in a range. */
  private Lines lines(RangeFile file, long from, long to) throws IOException {
    long first = Math.max(0, from - 1);
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    byte[] bytes = file.read(first, to - first + FIRST_TAIL);
    int last = (int) (to - first) - 1;
    int start = from == 0 ? 0 : SoundLines.afterLineFeed(bytes, 0);
    if (start < 0 || start > last) {
      return Lines.from(from, new byte[0]);
    }
    long begins = first + start;
    if (plain
        && file.format() == DataFile.TEXT
        && new String(bytes, StandardCharsets.ISO_8859_1).indexOf('\0') >= 0) {
      throw new UnreadableDataException(
          file.name(),
          "it is binary or in UTF-16, unlike the largest text (expected texts in one encoding,"
              + " since they are read in pieces)");
    }
    long next = first + bytes.length;
    int end = SoundLines.afterLineFeed(bytes, last);
    for (long tail = 2L * FIRST_TAIL; end < 0 && next < file.size(); tail *= 2) {
      if (lines.size() > Lines.LONGEST) {
        throw new UnreadableDataException(
            file.name(),
            "it has a line of more than 256 MiB (expected shorter ones, since it is read in"
                + " pieces)");
      }
      lines.write(bytes, start, bytes.length - start);
      bytes = file.read(next, tail);
      next += bytes.length;
      start = 0;
      end = SoundLines.afterLineFeed(bytes, 0);
    }
    lines.write(bytes, start, (end < 0 ? bytes.length : end) - start);
    return Lines.from(begins, lines.toByteArray());
  }
}
