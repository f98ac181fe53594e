package org.estafette.training.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.estafette.format.download.Retries;

/**
 * Estimates how much two sets of files have in common. It samples lines of the run's files, and
 * looks for them in the node's, so a node with data of its own fetches a megabyte at most.
 */
final class SharedLines {
  private static final int WINDOWS = 16;
  private static final int WINDOW_BYTES = 64 << 10;

  /** A smaller share of the sample may be mere headers, and says nothing about the rest. */
  private static final double LEAST_SHARE = 0.1;

  private record Window(ListedFile file, long from) {}

  /** A line without its white space, which editors and systems change. */
  private record Line(long checksum, long length) {}

  private SharedLines() {}

  /**
   * About how many bytes of the run's files are in lines that the node's files have too.
   *
   * @param progress is told of the node's bytes that are done
   */
  static double bytes(
      ListedPart run, LocalFiles own, FileSource source, Retries retries, LongConsumer progress)
      throws IOException {
    Set<Line> missing = new HashSet<>();
    for (Window window : windows(run)) {
      byte[] bytes =
          retries.get(() -> {
            try (InputStream in = source.open(window.file().sha256(), window.from())) {
              return in.readNBytes(WINDOW_BYTES);
            }
          });
      readLines(wholeLines(window, bytes), missing::add, _ -> {});
    }
    long sampled = length(missing);
    for (LocalFiles.File file : own.files()) {
      try (InputStream in = Files.newInputStream(file.path())) {
        readLines(in, missing::remove, progress);
      }
    }
    double share = (double) (sampled - length(missing)) / Math.max(1, sampled);
    return share < LEAST_SHARE ? 0 : share * run.bytes();
  }

  /** Spread evenly over all bytes. */
  private static Set<Window> windows(ListedPart run) {
    Set<Window> windows = new LinkedHashSet<>();
    long stride = Math.max(1, Math.ceilDiv(run.bytes(), WINDOWS));
    long at = 0;
    for (ListedFile file : run.files()) {
      for (; at < file.size(); at += stride) {
        windows.add(new Window(file, at - at % WINDOW_BYTES));
      }
      at -= file.size();
    }
    return windows;
  }

  private static InputStream wholeLines(Window window, byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    int begin = window.from() == 0 ? 0 : text.indexOf('\n') + 1;
    int end =
        window.from() + bytes.length >= window.file().size()
            ? bytes.length
            : text.lastIndexOf('\n') + 1;
    return new ByteArrayInputStream(bytes, begin, end - begin);
  }

  private static void readLines(InputStream in, Consumer<Line> lines, LongConsumer progress)
      throws IOException {
    CRC32C checksum = new CRC32C();
    long length = 0;
    byte[] buffer = new byte[WINDOW_BYTES];
    for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
      Retries.checkInterrupt();
      for (int i = 0; i < count; i++) {
        if (buffer[i] == '\n') {
          lines.accept(new Line(checksum.getValue(), length));
          checksum.reset();
          length = 0;
        } else if (Byte.toUnsignedInt(buffer[i]) > ' ') {
          checksum.update(buffer[i]);
          length++;
        }
      }
      progress.accept(count);
    }
    lines.accept(new Line(checksum.getValue(), length));
  }

  private static long length(Set<Line> lines) {
    return lines.stream().mapToLong(Line::length).sum();
  }
}
