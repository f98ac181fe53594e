package org.estafette.format.data.stream;

import dev.hardwood.InputFile;
import dev.hardwood.metadata.RowGroup;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowGroupPredicate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.file.ParquetRecords;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.UnreadableDataException;
import org.jspecify.annotations.Nullable;

/**
 * Reads row groups of Parquet files without the rest of them. The footer of a file is read whole
 * for one of its pieces only. Thread-safe.
 */
public final class ParquetRanges {
  private static final long KEPT_BYTES = 1 << 25;

  /** A file begins and ends with these letters. */
  private static final byte[] MAGIC = "PAR1".getBytes(StandardCharsets.US_ASCII);

  /** A file ends with the length of its footer and the four letters of {@link #MAGIC}. */
  private static final int TAIL = Integer.BYTES + 4;

  /** What is known of a file. Its lock keeps two threads from fetching the same footer. */
  private static final class Known {
    long footerStart;
    @Nullable ParquetOutline outline;
  }

  private final long keptBytes;
  private final Map<String, Known> files = new ConcurrentHashMap<>();

  /** The footers of the latest files, which save a request for each of their pieces. */
  private final SequencedMap<String, byte[]> footers = new LinkedHashMap<>(16, 0.75f, true);

  private long footerBytes;

  public ParquetRanges() {
    this(KEPT_BYTES);
  }

  /**
   * @param keptBytes how much memory whole footers may take
   */
  public ParquetRanges(long keptBytes) {
    this.keptBytes = keptBytes;
  }

  List<RowGroup> groups(RangeFile file) throws UnreadableDataException {
    try (ParquetFileReader reader = ParquetFileReader.open(whole(file))) {
      return reader.getFileMetaData().rowGroups();
    } catch (IOException | RuntimeException e) {
      throw unreadable(file, e);
    }
  }

  /**
   * The rows of one of so many equal shares of a file's row groups.
   *
   * @param pieces the same for all pieces of a file
   */
  public CorpusStream.ParquetOpener piece(RangeFile file, int piece, int pieces) {
    return (wanted, nested) -> {
      InputFile input;
      try {
        input = nested ? whole(file) : share(file, piece, pieces);
      } catch (IOException e) {
        throw unreadable(file, e);
      }
      RowGroupPredicate all = RowGroupPredicate.byteRange(0, file.size());
      return ParquetRecords.open(Path.of(file.name()), input, all, wanted, nested, _ -> {});
    };
  }

  private static UnreadableDataException unreadable(RangeFile file, Exception cause) {
    RangeFile.Outage outage = RangeFile.Outage.behind(cause);
    return outage != null
        ? outage.unreadable()
        : new UnreadableDataException(
            file.name(), 0, "it is no Parquet file, or is damaged: " + cause.getMessage(), cause);
  }

  private InputFile whole(RangeFile file) throws IOException {
    byte[] footer = footer(file);
    return new Input(file, file.size() - TAIL - footer.length, footer);
  }

  private InputFile share(RangeFile file, int piece, int pieces) throws IOException {
    Known known = files.computeIfAbsent(file.name(), _ -> new Known());
    byte[] footer = recall(file);
    ParquetOutline outline;
    long start;
    synchronized (known) {
      if (known.outline == null) {
        footer = footer(file);
        known.footerStart = file.size() - TAIL - footer.length;
        known.outline = new ParquetOutline(footer, pieces);
      }
      outline = known.outline;
      start = known.footerStart;
    }
    int from = outline.start(piece);
    int to = outline.start(piece + 1);
    byte[] part =
        footer == null ? file.read(start + from, to - from) : Arrays.copyOfRange(footer, from, to);
    return new Input(file, start, outline.footerOf(piece, part));
  }

  private byte[] footer(RangeFile file) throws IOException {
    byte[] footer = recall(file);
    if (footer != null) {
      return footer;
    }
    long room = file.size() - MAGIC.length - TAIL;
    byte[] tail = room < 0 ? new byte[TAIL] : file.read(file.size() - TAIL, TAIL);
    int length = ByteBuffer.wrap(tail).order(ByteOrder.LITTLE_ENDIAN).getInt();
    if (!Arrays.equals(tail, Integer.BYTES, TAIL, MAGIC, 0, MAGIC.length)
        || length <= 0
        || length > room) {
      throw new IOException("it does not end with a plain footer");
    }
    footer = file.read(file.size() - TAIL - length, length);
    keep(file, footer);
    return footer;
  }

  private synchronized byte @Nullable [] recall(RangeFile file) {
    return footers.get(file.name());
  }

  private synchronized void keep(RangeFile file, byte[] footer) {
    footerBytes += footers.put(file.name(), footer) == null ? footer.length : 0;
    while (footerBytes > keptBytes && footers.size() > 1) {
      footerBytes -= Objects.requireNonNull(footers.pollFirstEntry()).getValue().length;
    }
  }

  /** A file up to its footer, and then a footer from memory. */
  private static final class Input implements InputFile {
    private final RangeFile file;
    private final long footerStart;
    private final ByteBuffer rest;

    /** The library reads on threads of its own, which may be waiting through an outage. */
    private final Set<Thread> reading = new HashSet<>();

    private boolean closed;

    Input(RangeFile file, long footerStart, byte[] footer) {
      this.file = file;
      this.footerStart = footerStart;
      this.rest = ByteBuffer.allocate(footer.length + TAIL).order(ByteOrder.LITTLE_ENDIAN);
      rest.put(footer).putInt(footer.length).put(MAGIC);
    }

    @Override
    public ByteBuffer readRange(long from, int length) throws IOException {
      if (from >= footerStart) {
        return rest.slice((int) (from - footerStart), length);
      }
      // The letters at the end have shown what it is, so those at the beginning need no request.
      if (from == 0 && length == MAGIC.length) {
        return ByteBuffer.wrap(MAGIC.clone());
      }
      begin();
      try {
        return ByteBuffer.wrap(file.read(from, length));
      } finally {
        end();
      }
    }

    private synchronized void begin() throws IOException {
      if (closed) {
        throw new IOException("it is closed");
      }
      reading.add(Thread.currentThread());
    }

    private synchronized void end() {
      reading.remove(Thread.currentThread());
    }

    @Override
    public long length() {
      return footerStart + rest.capacity();
    }

    @Override
    public String name() {
      return file.name();
    }

    @Override
    public void open() {}

    @Override
    public synchronized void close() {
      closed = true;
      reading.forEach(Thread::interrupt);
    }
  }
}
