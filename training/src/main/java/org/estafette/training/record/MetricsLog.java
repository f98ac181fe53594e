package org.estafette.training.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.training.text.Json;

/**
 * An append-only log of metrics as lines of JSON. Each line is passed to the operating system in
 * one write, so a killed process loses at most the line that it was writing. {@link #sync()}
 * protects the lines against a power failure. Thread-safe.
 */
public final class MetricsLog implements AutoCloseable {
  /** How the lines of progress points begin. */
  private static final String PROGRESS = "{\"type\":\"progress\"";

  /** Size of a log's tail that nearly always contains a validation. */
  private static final long TAIL = 1 << 20;

  private final Path file;
  private final FileChannel channel;

  private MetricsLog(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Opens a log for appending, or creates it. An incomplete last line is removed.
   *
   * @throws IOException if the file cannot be written
   */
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

  /**
   * Adds a line.
   *
   * @throws UncheckedIOException if it cannot be written, for example because the disk is full
   */
  public synchronized void append(Metric metric) {
    try {
      ByteBuffer line =
          ByteBuffer.wrap((Json.LINES.writeValueAsString(metric) + '\n').getBytes(UTF_8));
      while (line.hasRemaining()) {
        channel.write(line);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          new IOException("cannot write metrics to " + file + ": " + e.getMessage(), e));
    }
  }

  /**
   * Waits until all lines are on disk.
   *
   * @throws IOException if that fails
   */
  public synchronized void sync() throws IOException {
    channel.force(false);
  }

  @Override
  public synchronized void close() throws IOException {
    channel.close();
  }

  /**
   * Reads a log, even while it is being written.
   *
   * @throws IOException if it cannot be read, or a line other than the last is damaged
   */
  public static List<Metric> read(Path file) throws IOException {
    List<Metric> metrics = new ArrayList<>();
    read(file, metrics::add);
    return metrics;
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

  /**
   * Reads only the progress points, which is much faster: a long run has a hundred push lines for
   * each. Unreadable lines are skipped.
   *
   * @return in order, without those superseded after a resume
   * @throws IOException if the file cannot be read
   */
  static List<Metric.ProgressPoint> progress(Path file) throws IOException {
    return progress(file, 0);
  }

  /** Reads from a byte offset, which may be in the middle of a line. */
  private static List<Metric.ProgressPoint> progress(Path file, long from) throws IOException {
    List<Metric.ProgressPoint> points = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file);
        BufferedReader reader = new BufferedReader(new InputStreamReader(in, UTF_8))) {
      in.skipNBytes(from);
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        if (line.startsWith(PROGRESS)) {
          try {
            points.add(Json.LINES.readValue(line, Metric.ProgressPoint.class));
          } catch (JsonProcessingException e) {
            // A crash may have cut it short.
          }
        }
      }
    }
    return valid(points);
  }

  /**
   * The last progress point, with the newest validation, as a list of one. Reads only the end of a
   * long log.
   *
   * @return empty if there is none
   * @throws IOException if the file cannot be read
   */
  static List<Metric> last(Path file) throws IOException {
    if (!Files.exists(file)) {
      return List.of();
    }
    for (long length = TAIL; ; length *= 16) {
      Metric.ProgressPoint last = null;
      Metric.ProgressPoint validated = null;
      long begin = Math.max(0, Files.size(file) - length);
      for (Metric.ProgressPoint point : progress(file, begin)) {
        last = point;
        validated = point.hasValidation() ? point : validated;
      }
      if (last != null && validated != null) {
        return List.of(last.validatedAs(validated));
      }
      if (begin == 0) {
        return last == null ? List.of() : List.of(last);
      }
    }
  }

  /** The training loss of the last progress point; NaN if none can be read. */
  public static double lastLoss(Path file) {
    try {
      List<Metric> last = last(file);
      return last.isEmpty() ? Double.NaN : ((Metric.ProgressPoint) last.getFirst()).trainLoss();
    } catch (IOException e) {
      return Double.NaN; // It is only shown, and must not prevent a failover.
    }
  }

  /** Drops superseded points: a resumed run repeats the steps after its checkpoint. */
  static List<Metric.ProgressPoint> valid(Iterable<Metric.ProgressPoint> all) {
    List<Metric.ProgressPoint> points = new ArrayList<>();
    for (Metric.ProgressPoint point : all) {
      while (!points.isEmpty()
          && (points.getLast().tokens() > point.tokens()
              || points.getLast().seconds() > point.seconds())) {
        points.removeLast();
      }
      points.add(point);
    }
    return points;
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
