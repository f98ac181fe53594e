package org.estafette.format.data;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.notice.Notice;

/**
 * Pieces of text and of records: the lines that begin in a range of a file, or some row groups of
 * Parquet. A file in any other form, such as a compressed one, is one piece. The largest file of a
 * format decides for all, since the others may be far away.
 */
final class TextPieces implements Pieces {
  private static final long WHOLE = Long.MAX_VALUE;

  /** The first guess of how far the last line goes beyond its piece. */
  private static final int FIRST_TAIL = 1 << 10;

  private static final int LONGEST_LINE = 1 << 28;

  private final List<RangeFile> files;
  private final DatasetRequest request;
  private final DocumentEncoder encoder;
  private final ParquetRanges parquet = new ParquetRanges();
  private final Map<DataFile, Long> pieceBytes = new EnumMap<>(DataFile.class);

  /** What reading has found, such as records without text, is said once. */
  private final Set<String> told = ConcurrentHashMap.newKeySet();

  TextPieces(List<RangeFile> files, DatasetRequest request, Tokenizer tokenizer)
      throws IOException {
    this.files = files;
    this.request = request;
    this.encoder = new DocumentEncoder(tokenizer, false);
    long usual = Pieces.bytesFor(files);
    for (RangeFile file :
        files.stream().sorted(Comparator.comparingLong(RangeFile::size).reversed()).toList()) {
      if (!DataFile.isPacked(file.name()) && !pieceBytes.containsKey(file.format())) {
        pieceBytes.put(file.format(), bytesOfPiece(file, usual));
      }
    }
  }

  private long bytesOfPiece(RangeFile file, long usual) throws IOException {
    return switch (file.format()) {
      case PARQUET -> {
        long group = Math.max(1, file.size() / Math.max(1, parquet.groups(file).size()));
        yield group * Math.max(1, Math.round((double) usual / group));
      }
      case TEXT, JSON_RECORDS -> hasLines(file, file.read(0, 1 << 16)) ? usual : WHOLE;
      case CSV, ARROW -> WHOLE;
    };
  }

  /** Whether a file that begins like this can be cut after any line feed. */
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
    RangeFile known = files.get(file);
    long each =
        DataFile.isPacked(known.name()) ? WHOLE : pieceBytes.getOrDefault(known.format(), WHOLE);
    return (int) Math.max(1, Math.round((double) known.size() / each));
  }

  @Override
  public OptionalLong tokens(int file, int piece) {
    return OptionalLong.empty();
  }

  @Override
  public boolean holdChats() throws IOException {
    RangeFile largest = Collections.max(files, Comparator.comparingLong(RangeFile::size));
    return ChatData.isIn(open(files.indexOf(largest), 0), request, request.get(TextProvider.FIELD));
  }

  @Override
  public void read(int file, int piece, Sink into) throws IOException {
    CorpusStream stream = open(file, piece);
    CorpusTokenizer tokenizer = new CorpusTokenizer(encoder, (tokens, _) -> into.add(tokens));
    // A text goes on in the pieces before and after this one, which a record does not.
    boolean isText = files.get(file).format() == DataFile.TEXT;
    Deque<TextPart> latest = new ArrayDeque<>();
    try {
      DocumentSplitter.read(
          stream,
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
          });
      boolean ends = !isText || piece + 1 == count(file);
      latest.forEach(part ->
          tokenizer.add(
              new TextPart(part.text(), true, part.origin(), part.offset(), part.last() && ends)));
      tokenizer.flush();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    for (Notice notice : stream.notices()) {
      if (told.add(notice.text().replaceAll("[0-9,]", ""))) {
        TextProvider.notices(request)
            .accept(
                notice.withText("in a piece of " + files.get(file).name() + ", " + notice.text()));
      }
    }
  }

  private CorpusStream open(int index, int piece) throws IOException {
    RangeFile file = files.get(index);
    int count = count(index);
    long from = file.size() / count * piece;
    long to = piece + 1 == count ? file.size() : file.size() / count * (piece + 1);
    byte[] lines = count == 1 || file.format() == DataFile.PARQUET ? null : lines(file, from, to);
    StreamReader.Opener content =
        lines == null
            ? () ->
                file.format() == DataFile.PARQUET ? InputStream.nullInputStream() : file.stream()
            : () -> new ByteArrayInputStream(lines);
    long size = lines == null ? to - from : lines.length;
    String label =
        file.name()
            + (lines == null || piece == 0
                ? ""
                : String.format(Locale.ROOT, ", counted from byte %,d", from));
    return CorpusStream.ofPiece(
        label,
        new DocumentCandidate(
            file.name(),
            size,
            file.changed(),
            () -> StreamReader.read(label, (int) size, content),
            content),
        file.format(),
        TextProvider.folderOptions(request, false),
        parquet.piece(file, piece, count));
  }

  /** The lines that begin in a range. */
  private static byte[] lines(RangeFile file, long from, long to) throws IOException {
    long first = Math.max(0, from - 1);
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    byte[] bytes = file.read(first, to - first + FIRST_TAIL);
    int last = (int) (to - first) - 1;
    int start = from == 0 ? 0 : afterLineFeed(bytes, 0);
    if (start < 0 || start > last) {
      return new byte[0];
    }
    if (file.format() == DataFile.TEXT
        && new String(bytes, StandardCharsets.ISO_8859_1).indexOf('\0') >= 0) {
      throw new UnreadableDataException(
          file.name(),
          "it is binary or in UTF-16, unlike the largest text (expected texts in one encoding,"
              + " since they are read in pieces)");
    }
    long next = first + bytes.length;
    int end = afterLineFeed(bytes, last);
    for (long tail = 2L * FIRST_TAIL; end < 0 && next < file.size(); tail *= 2) {
      if (lines.size() > LONGEST_LINE) {
        throw new UnreadableDataException(
            file.name(),
            "it has a line of more than 256 MiB (expected shorter ones, since it is read in"
                + " pieces)");
      }
      lines.write(bytes, start, bytes.length - start);
      bytes = file.read(next, tail);
      next += bytes.length;
      start = 0;
      end = afterLineFeed(bytes, 0);
    }
    lines.write(bytes, start, (end < 0 ? bytes.length : end) - start);
    return lines.toByteArray();
  }

  /** −1 if there is none from that index on. */
  private static int afterLineFeed(byte[] bytes, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        return i + 1;
      }
    }
    return -1;
  }
}
