package org.estafette.training.record;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a log of metrics, from the last to the first. A line is a range of a reused buffer,
 * so that millions of them need no memory.
 */
final class BackwardLines implements Closeable {
  private final Path path;
  private final RandomAccessFile file;
  private final long size;
  private byte[] buffer = new byte[1 << 18];

  /** Where the buffer begins in the file. */
  private long base;

  private int from;
  private int to;

  BackwardLines(Path path) throws IOException {
    this.path = path;
    this.file = new RandomAccessFile(path.toFile(), "r");
    this.size = file.length();
    this.base = size;
  }

  /** Moves to the line before this one; false if there is none. */
  boolean previous() throws IOException {
    if (start() == 0) {
      return false;
    }
    to = from;
    int at = to - 2; // The line's own break does not end the one before it.
    while (true) {
      while (at >= 0 && buffer[at] != '\n') {
        at--;
      }
      if (at >= 0 || base == 0) {
        from = Math.max(0, at + 1);
        return true;
      }
      at += readEarlier();
    }
  }

  /** Puts earlier bytes before those of the current line, and returns how many. */
  private int readEarlier() throws IOException {
    byte[] next = to > buffer.length / 2 ? new byte[2 * buffer.length] : buffer;
    int count = (int) Math.min(base, next.length - to);
    System.arraycopy(buffer, 0, next, count, to);
    buffer = next;
    base -= count;
    to += count;
    file.seek(base);
    file.readFully(buffer, 0, count);
    return count;
  }

  /** Where the line begins in the file; before the first move, the file's size. */
  long start() {
    return base + from;
  }

  /** Where the next line begins. */
  long end() {
    return base + to;
  }

  /**
   * The line's metric; null for a blank line, and for a last one that a crash has damaged.
   *
   * @throws IOException if another line is damaged
   */
  @Nullable Metric metric() throws IOException {
    int first = from;
    while (first < to && Character.isWhitespace(buffer[first])) {
      first++;
    }
    try {
      return first == to ? null : Json.LINES.readValue(buffer, first, to - first, Metric.class);
    } catch (IOException e) {
      if (end() == size) {
        return null;
      }
      MetricsLog.read(path, _ -> {}); // Its error has the line's number.
      throw new IOException(path + " has a line that is not a metric at byte " + start(), e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
