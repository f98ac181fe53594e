package org.estafette.format.data;

import dev.hardwood.InputFile;
import dev.hardwood.metadata.RowGroup;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowGroupPredicate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Reads row groups of Parquet files without the rest of them. Thread-safe. */
final class ParquetRanges {
  /** Every piece of a file needs its footer, so those of the latest files are kept. */
  private static final long KEPT_BYTES = 1 << 25;

  /** A file ends with the length of its footer and four letters. */
  private static final int TAIL = 8;

  private record Range(String file, long from, int length) {}

  private final SequencedMap<Range, byte[]> footers = new LinkedHashMap<>(16, 0.75f, true);

  /** The row groups of a file. */
  List<RowGroup> groups(RangeFile file) throws UnreadableDataException {
    try (ParquetFileReader reader = ParquetFileReader.open(new Input(file))) {
      return reader.getFileMetaData().rowGroups();
    } catch (IOException | RuntimeException e) {
      throw new UnreadableDataException(
          file.name(), 0, "it is no Parquet file, or is damaged: " + e.getMessage(), e);
    }
  }

  /** The rows of one of so many equal shares of a file's row groups. */
  CorpusStream.ParquetOpener piece(RangeFile file, int piece, int pieces) {
    return (wanted, nested) -> {
      List<RowGroup> groups = groups(file);
      long from = start(groups, (long) groups.size() * piece / pieces, file);
      long to = start(groups, groups.size() * (piece + 1L) / pieces, file);
      return ParquetRecords.open(
          Path.of(file.name()),
          new Input(file),
          RowGroupPredicate.byteRange(from, to),
          wanted,
          nested,
          _ -> {});
    };
  }

  private static long start(List<RowGroup> groups, long index, RangeFile file) {
    return index == groups.size()
        ? file.size()
        : groups.get((int) index).columns().getFirst().chunkStartOffset();
  }

  private synchronized byte @Nullable [] recall(Range range) {
    return footers.get(range);
  }

  private synchronized void keep(Range range, byte[] bytes) {
    footers.put(range, bytes);
    long kept = footers.values().stream().mapToLong(footer -> footer.length).sum();
    while (kept > KEPT_BYTES && footers.size() > 2) {
      kept -= Objects.requireNonNull(footers.pollFirstEntry()).getValue().length;
    }
  }

  private final class Input implements InputFile {
    private final RangeFile file;

    Input(RangeFile file) {
      this.file = file;
    }

    @Override
    public ByteBuffer readRange(long from, int length) throws IOException {
      Range range = new Range(file.name(), from, length);
      byte[] bytes = recall(range);
      if (bytes == null) {
        bytes = file.read(from, length);
        if (from + length >= file.size() - TAIL || length <= TAIL) {
          keep(range, bytes);
        }
      }
      return ByteBuffer.wrap(bytes);
    }

    @Override
    public long length() {
      return file.size();
    }

    @Override
    public String name() {
      return file.name();
    }

    @Override
    public void open() {}

    @Override
    public void close() {}
  }
}
