package org.estafette.format.data.chat;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;
import org.estafette.format.chat.RawRecord;
import org.estafette.format.data.corpus.HashSample;
import org.estafette.format.data.file.UnreadableDataException;

/** Applies {@code data.max-bytes} to the records of chats, which it is shown in their order. */
sealed interface ChatLimit {
  /** Whether the next record is kept. */
  boolean keeps(RawRecord record);

  boolean isReached();

  Optional<String> line();

  /** Records that are spread evenly over all files, which it reads for their sizes. */
  static ChatLimit spread(ChatFiles files, long limit) throws UnreadableDataException {
    HashSample sample = new HashSample();
    long[] records = {0};
    files.read(record -> {
      sample.add(HashSample.along(0, records[0]++), bytes(record));
      return true;
    });
    sample.choose(0, limit);
    if (records[0] > 0
        && LongStream.range(0, records[0]).noneMatch(record -> Spread.keeps(sample, record))) {
      throw new IllegalArgumentException(
          "data.max-bytes = " + limit + " (expected room for at least a few records)");
    }
    return new Spread(sample);
  }

  private static int bytes(RawRecord record) {
    return record.values().toString().length();
  }

  /** Keeps the first records. */
  final class First implements ChatLimit {
    private final long limit;
    private long bytes;

    First(long limit) {
      this.limit = limit;
    }

    @Override
    public boolean keeps(RawRecord record) {
      bytes += limit == Long.MAX_VALUE ? 0 : bytes(record);
      return true;
    }

    @Override
    public boolean isReached() {
      return bytes >= limit;
    }

    @Override
    public Optional<String> line() {
      return Optional.of("read only the first records, limited by data.max-bytes")
          .filter(_ -> isReached());
    }
  }

  final class Spread implements ChatLimit {
    private final HashSample sample;
    private long records;
    private long kept;

    private Spread(HashSample sample) {
      this.sample = sample;
    }

    private static boolean keeps(HashSample sample, long record) {
      return sample.of(HashSample.along(0, record)) != HashSample.Use.NONE;
    }

    @Override
    public boolean keeps(RawRecord record) {
      boolean keeps = keeps(sample, records++);
      kept += keeps ? 1 : 0;
      return keeps;
    }

    @Override
    public boolean isReached() {
      return false;
    }

    @Override
    public Optional<String> line() {
      String line = "read only %,d of %,d records, from all parts, limited by data.max-bytes";
      return Optional.of(String.format(Locale.ROOT, line, kept, records))
          .filter(_ -> kept < records);
    }
  }
}
