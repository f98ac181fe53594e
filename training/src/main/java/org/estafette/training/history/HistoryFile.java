package org.estafette.training.history;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of JSON lines, written by a separate thread. The buffer is bounded; callers wait while it
 * is full, so no line is omitted. Each line ends with a checksum over itself and the previous
 * line's checksum, so that a changed or removed line is detected. A file that was closed ends with
 * the line {@code end}.
 */
final class HistoryFile implements AutoCloseable {
  static final int SCHEMA = 1;
  static final String SUM = "sum";
  private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);
  private static final int LINES = 1 << 14;
  private static final long CLOSE_SECONDS = 10;

  private final Path path;
  private final BlockingQueue<ObjectNode> queue = new ArrayBlockingQueue<>(LINES);
  private final ObjectNode end = EventFormat.JSON.createObjectNode().put("fact", "end");
  private final Thread thread;
  private volatile @Nullable IOException failure;
  private String sum = "";

  /** Creates a file whose first line has the schema and the fields of {@code first}. */
  HistoryFile(Path path, ObjectNode first) throws IOException {
    this.path = path;
    Platform.current().ownerOnly().createFolders(path.toAbsolutePath().resolveSibling(""));
    BufferedWriter to =
        Files.newBufferedWriter(path, StandardCharsets.UTF_8, StandardOpenOption.CREATE_NEW);
    Platform.current().ownerOnly().close(path);
    queue.add(EventFormat.JSON.createObjectNode().put("schema", SCHEMA).setAll(first));
    this.thread = new Thread(() -> write(to), "estafette-history");
    thread.setDaemon(true);
    thread.start();
  }

  /** Adds a line; blocks while the buffer is full. */
  void add(ObjectNode line) {
    if (failure != null) {
      return;
    }
    try {
      queue.put(line);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(BufferedWriter to) {
    try (to) {
      while (true) {
        ObjectNode line = queue.poll();
        if (line == null) {
          to.flush(); // If the process is killed, as little as possible is lost.
          line = queue.take();
        }
        to.write(summed(line));
        to.newLine();
        if (line == end) {
          return;
        }
      }
    } catch (IOException e) {
      failure = e;
      queue.clear(); // Releases callers that wait for space.
      LOG.error("stopped writing the history to {}; training continues: {}", path, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private String summed(ObjectNode line) {
    String text = line.toString();
    sum = sum(sum, text);
    return text.substring(0, text.length() - 1) + ",\"" + SUM + "\":\"" + sum + "\"}";
  }

  /** The checksum of a line's text, given that of the previous line. */
  static String sum(String before, String text) {
    CRC32C crc = new CRC32C();
    crc.update(before.getBytes(StandardCharsets.UTF_8));
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(crc.getValue());
  }

  /** Writes the remaining lines and the last one. */
  @Override
  public void close() {
    add(end);
    try {
      thread.join(TimeUnit.SECONDS.toMillis(CLOSE_SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
