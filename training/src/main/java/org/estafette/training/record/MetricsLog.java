package org.estafette.training.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.estafette.training.text.Json;

/**
 * An append-only log of metrics as lines of JSON. Each line is passed to the operating system in
 * one write, so a killed process loses at most the line that it was writing. {@link #sync()}
 * protects the lines against a power failure. Thread-safe.
 */
public final class MetricsLog implements AutoCloseable {
  private final Path file;
  private final FileChannel channel;

  private MetricsLog(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /** Opens a log for appending, or creates it. An incomplete last line is removed. */
  public static MetricsLog open(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      channel.truncate(endOfLastLine(channel));
    }
    // APPEND always writes at the current end: a process that was frozen must not overwrite its
    // successor's lines.
    return new MetricsLog(
        file, FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.APPEND));
  }

  /** Adds a line and returns its bytes. A failed write is an {@link UncheckedIOException}. */
  public synchronized int append(Metric metric) {
    try {
      ByteBuffer line =
          ByteBuffer.wrap((Json.LINES.writeValueAsString(metric) + '\n').getBytes(UTF_8));
      while (line.hasRemaining()) {
        channel.write(line);
      }
      return line.capacity();
    } catch (IOException e) {
      throw new UncheckedIOException(
          new IOException("cannot write metrics to " + file + ": " + e.getMessage(), e));
    }
  }

  /** Waits until all lines are on disk. */
  public synchronized void sync() throws IOException {
    channel.force(false);
  }

  @Override
  public synchronized void close() throws IOException {
    channel.close();
  }

  /**
   * Reads a log line by line. A damaged last line, as a crash may leave it, is skipped.
   *
   * @throws IOException if it cannot be read, or a line other than the last is damaged
   */
  public static void read(Path file, Consumer<Metric> into) throws IOException {
    // Files.newBufferedReader would throw if the last line ends in the middle of a character.
    try (BufferedReader reader =
        new BufferedReader(new InputStreamReader(Files.newInputStream(file), UTF_8))) {
      String line = reader.readLine();
      for (long number = 1; line != null; number++) {
        String next = reader.readLine();
        if (!line.isBlank()) {
          try {
            into.accept(Json.LINES.readValue(line, Metric.class));
          } catch (JsonProcessingException e) {
            if (next != null) {
              throw new IOException(
                  file + " line " + number + " is not a metric: " + e.getOriginalMessage(), e);
            }
          }
        }
        line = next;
      }
    }
  }

  private static long endOfLastLine(FileChannel channel) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(4096);
    long end = channel.size();
    while (end > 0) {
      long start = Math.max(0, end - block.capacity());
      block.clear().limit((int) (end - start));
      while (block.hasRemaining() && channel.read(block, start + block.position()) >= 0) {}
      for (int i = block.position() - 1; i >= 0; i--) {
        if (block.get(i) == '\n') {
          return start + i + 1;
        }
      }
      end = start;
    }
    return 0;
  }
}
