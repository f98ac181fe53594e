package org.estafette.training.record;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The digest of a long log's beginning, kept beside it so that those lines are read only once. It
 * only saves time: without it, the log gives the same totals.
 *
 * @param bytes of the log that it stands for
 * @param checksum of the first and the last of those bytes
 * @param until the time after which it leaves lines out
 */
record SavedDigest(long bytes, long checksum, double until, MetricsDigest digest) {
  private static final int CHECKED_BYTES = 16_384;

  static Path beside(Path log) {
    return log.resolveSibling("metrics-digest.json");
  }

  /** Null if there is none, or if the log is no longer the one that it was made from. */
  static @Nullable SavedDigest of(Path log) {
    try {
      SavedDigest saved =
          Files.exists(beside(log))
              ? Json.LINES.readValue(beside(log).toFile(), SavedDigest.class)
              : null;
      return saved != null && saved.digest != null && saved.checksum == checksum(log, saved.bytes)
          ? saved
          : null;
    } catch (IOException e) {
      return null; // The log itself is read then.
    }
  }

  static void save(Path log, long bytes, double until, MetricsDigest digest) {
    try {
      SavedDigest saved = new SavedDigest(bytes, checksum(log, bytes), until, digest);
      RunFolder.replace(beside(log), file -> Json.LINES.writeValue(file.toFile(), saved));
    } catch (IOException e) {
      LoggerFactory.getLogger(SavedDigest.class)
          .warn(
              "{} is not saved, so all of {} will be read again: {}",
              beside(log),
              log,
              e.toString());
    }
  }

  /**
   * Whether it can replace so many bytes of the log, whose lines count up to that time. A sum
   * cannot be taken apart, so none of its pushes may be undone.
   */
  boolean standsFor(long length, double seconds) {
    return length == bytes
        && seconds <= until
        && digest.lines().stream()
            .noneMatch(line -> line instanceof Metric.PushRecord && line.seconds() > seconds);
  }

  private static long checksum(Path log, long length) throws IOException {
    CRC32C checksum = new CRC32C();
    byte[] part = new byte[Math.clamp(length, 0, CHECKED_BYTES)];
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      for (long start : new long[] {0, length - part.length}) {
        file.seek(start);
        file.readFully(part);
        checksum.update(part);
      }
    }
    return checksum.getValue();
  }
}
