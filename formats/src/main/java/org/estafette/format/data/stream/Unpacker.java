package org.estafette.format.data.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Cleaner;
import java.util.Arrays;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.UnreadableDataException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the pieces of a file that has no other way in than from the front: a compressed one, a
 * table or a JSON array. A piece has the records that begin in what its range of the file unpacks
 * to, so the file's size alone tells how many pieces there are. Stored runs rely on these cuts: a
 * change needs a new {@link org.estafette.format.Reading}.
 */
final class Unpacker implements AutoCloseable {
  /** The decompressor gets so much at a time, and pieces end at multiples of it. */
  private static final int SLICE = 1 << 13;

  /** Fetched beyond a piece for its last line. A block of zstd has up to 128 KiB. */
  private static final int AHEAD = 1 << 18;

  /** Pieces that are passed over are fetched in ranges of this size. */
  private static final int PASSING = 1 << 22;

  /** zstd holds memory outside the heap, also for a reader that is merely dropped. */
  private static final Cleaner CLEANER = Cleaner.create();

  private final RangeFile file;
  private final int pieces;
  private final Input input;
  private final byte[] unpacked = new byte[1 << 16];
  private @Nullable InputStream text;
  private Cleaner.@Nullable Cleanable cleaning;
  private @Nullable RecordEnds ends;

  /** The first row of a table, with which each piece begins. */
  private final ByteArrayOutputStream header = new ByteArrayOutputStream();

  /** The bytes of the present piece up to the end of its last record. */
  private int whole;

  private int at;
  private int filled;
  private boolean ended;
  private int next;
  private long line = 1;
  private String fault = "";

  /** The bytes of the file that could be read before the fault. */
  private long sound;

  Unpacker(RangeFile file, int pieces) {
    this.file = file;
    this.pieces = pieces;
    this.input = new Input(file);
  }

  /** The piece that it reads next. */
  int next() {
    return next;
  }

  /** Where a piece begins in the file. */
  long start(int piece) {
    return piece == pieces ? file.size() : file.size() / pieces * piece / SLICE * SLICE;
  }

  /** False if the file has failed to come within a piece. After other outages it can go on. */
  boolean isUsable() {
    return input.failure == null;
  }

  /**
   * Reads the next piece.
   *
   * @param wanted the piece that the caller is after. The text of earlier ones is dropped
   * @throws IOException only if the file cannot be had. Damage is a {@link Lines#fault}
   */
  Lines read(int wanted) throws IOException {
    long end = start(next + 1);
    long first = line;
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    whole = 0;
    if (fault.isEmpty()) {
      header.writeTo(lines);
      // A decompressor cannot go on after a failure, so the bytes are there before it runs.
      input.fetch(end + AHEAD, Math.min(start(wanted + 1), end + PASSING) + AHEAD);
      try {
        copy(end, next == wanted ? lines : null);
      } catch (IOException e) {
        // A lack of memory says nothing against the file either.
        if (String.valueOf(e.getMessage()).contains("Allocation error")) {
          input.failure = e;
        }
        if (input.failure != null) {
          throw input.failure;
        }
        boolean cut = e instanceof EOFException || String.valueOf(e.getMessage()).contains("Trunc");
        fault =
            cut
                ? "the file is cut off, and its rest is missing"
                : "its rest cannot be read: " + UnreadableDataException.reason(e);
        sound = Math.max(0, input.handed - SLICE);
      }
    }
    long lost = Math.max(0, end - Math.max(sound, start(next)));
    next++;
    Damage.Unit unit =
        ends == null || ends == RecordEnds.LINES ? Damage.Unit.LINE : Damage.Unit.RECORD;
    return fault.isEmpty()
        ? new Lines(lines.toByteArray(), unit, first, null)
        : new Lines(
            Arrays.copyOf(lines.toByteArray(), whole),
            unit,
            first,
            new Lines.Fault(fault, line, lost));
  }

  private void copy(long end, @Nullable ByteArrayOutputStream into) throws IOException {
    long length = 0;
    boolean begins = true;
    while (hasMore() && !(begins && input.handed > end)) {
      if (ends == null) {
        ends = RecordEnds.of(file.format(), new String(unpacked, 0, filled, ISO_8859_1));
      }
      int from = at;
      begins = false;
      while (at < filled && !begins) {
        begins = ends.ends(unpacked, at++);
      }
      length += at - from;
      if (length > Lines.LONGEST) {
        throw new IOException("a piece has more than 256 MiB of text");
      }
      if (line == 1 && file.format() == DataFile.CSV) {
        header.write(unpacked, from, at - from);
      }
      line += begins ? 1 : 0;
      if (into != null) {
        into.write(unpacked, from, at - from);
        whole = begins ? into.size() : whole;
      }
    }
  }

  private boolean hasMore() throws IOException {
    if (at == filled && !ended) {
      at = 0;
      filled = 0;
      filled = Math.max(0, text().read(unpacked));
      ended = filled == 0;
      // gzip takes any failure after one of its members for the end of the file.
      if (ended && (input.failure != null || input.handed < file.size())) {
        throw new IOException("other data follows its end");
      }
    }
    return !ended;
  }

  private InputStream text() throws IOException {
    if (text == null) {
      byte[] head = Arrays.copyOf(input.bytes, 4);
      input.promisesMore = DataFile.isGzip(head);
      InputStream opened = DataFile.unpacking(input, head);
      cleaning = CLEANER.register(this, () -> close(opened));
      text = opened;
    }
    return text;
  }

  private static void close(InputStream text) {
    try {
      text.close();
    } catch (IOException e) {
      throw new IllegalStateException(e); // It only frees memory.
    }
  }

  @Override
  public void close() {
    if (cleaning != null) {
      cleaning.clean();
    }
  }

  /** Hands on the file in the same slices, in whatever ranges it has been fetched. */
  private static final class Input extends InputStream {
    private final RangeFile file;
    private byte[] bytes = {};

    /** Where {@link #bytes} begin in the file. */
    private long offset;

    private long handed;
    private boolean promisesMore;
    private @Nullable IOException failure;

    Input(RangeFile file) {
      this.file = file;
    }

    /** Fetches the file up to {@code upTo}, unless it is there up to {@code needed}. */
    void fetch(long needed, long upTo) throws IOException {
      long end = offset + bytes.length;
      if (end < Math.min(needed, file.size())) {
        byte[] more = file.read(end, upTo - end);
        int kept = (int) (end - handed);
        byte[] all = new byte[kept + more.length];
        System.arraycopy(bytes, bytes.length - kept, all, 0, kept);
        System.arraycopy(more, 0, all, kept, more.length);
        bytes = all;
        offset = handed;
      }
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int at, int length) throws IOException {
      if (handed == file.size()) {
        return -1;
      }
      int count = (int) Math.min(length, Math.min(SLICE - handed % SLICE, file.size() - handed));
      try {
        fetch(handed + count, handed + AHEAD);
      } catch (IOException e) {
        failure = e;
        throw e;
      }
      System.arraycopy(bytes, (int) (handed - offset), into, at, count);
      handed += count;
      return count;
    }

    /** gzip looks for a further member only if more is available, but zstd would read ahead. */
    @Override
    public int available() {
      return promisesMore && handed < file.size() ? 1 : 0;
    }
  }
}
