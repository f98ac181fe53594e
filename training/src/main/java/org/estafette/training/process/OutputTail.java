package org.estafette.training.process;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The part of a process's output that explains why it exited or hung.
 *
 * @param reason in one line: the exception, or where it hung; empty if it printed nothing
 * @param hung whether it has dumped its stack traces
 * @param lines the last ones, or the stack of the main thread
 */
public record OutputTail(String reason, boolean hung, List<String> lines) {
  private static final int BYTES = 16384;
  private static final int LINES = 12;

  /** Reads the end of the output file, in which this process began at {@code startOffset}. */
  static OutputTail of(Path output, long startOffset) {
    return of(RankOutput.ofFailedRank(read(output, startOffset)));
  }

  /** The last lines that a process has written from that offset on, without blank ones. */
  public static List<String> read(Path output, long startOffset) {
    String text;
    try (RandomAccessFile file = new RandomAccessFile(output.toFile(), "r")) {
      long length = file.length();
      // The file may have been shortened since.
      long from = Math.max(startOffset > length ? 0 : startOffset, length - BYTES);
      byte[] end = new byte[(int) (length - from)];
      file.seek(from);
      file.readFully(end);
      text = new String(end, StandardCharsets.UTF_8);
    } catch (IOException e) {
      return List.of("(its output cannot be read: " + e.getMessage() + ")");
    }
    return text.lines().filter(line -> !line.isBlank()).toList();
  }

  static OutputTail of(List<String> lines) {
    if (lines.isEmpty()) {
      return new OutputTail("", false, lines);
    }
    // Python prints the stack of the main thread last, with the most recent call first.
    int thread =
        IntStream.range(0, lines.size() - 1)
            .filter(i -> lines.get(i).endsWith(" (most recent call first):"))
            .max()
            .orElse(-1);
    if (thread >= 0) {
      return new OutputTail(
          "in " + lines.get(thread + 1).strip(),
          true,
          lines.subList(thread, Math.min(lines.size(), thread + LINES)));
    }
    return new OutputTail(
        lines.getLast().strip(),
        false,
        lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
  }
}
