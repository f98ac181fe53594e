package org.estafette.training.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.estafette.platform.Folders;

/**
 * Keeps logs within a size by cutting out their middle. It works in place, because scripts and
 * other processes append to files that they hold open. What they write in that moment may be lost.
 */
public final class LogLimit {
  static final long FILE_BYTES = 10_000_000;
  static final long FOLDER_BYTES = 40_000_000;

  private static final byte[] GAP =
      "\n[Estafette has removed older lines here to keep this file small.]\n".getBytes(UTF_8);

  private LogLimit() {}

  /** Shortens a log, or the logs in a folder, if they are too large. */
  public static synchronized void apply(Path fileOrFolder) throws IOException {
    List<Path> logs = logs(fileOrFolder);
    long total = logs.stream().mapToLong(log -> log.toFile().length()).sum();
    long limit =
        total > FOLDER_BYTES ? Math.min(FILE_BYTES, FOLDER_BYTES / logs.size()) : FILE_BYTES;
    for (Path log : logs) {
      if (log.toFile().length() > limit) {
        shorten(log, (int) limit);
      }
    }
  }

  private static List<Path> logs(Path fileOrFolder) throws IOException {
    if (!Files.isDirectory(fileOrFolder)) {
      return Files.isRegularFile(fileOrFolder) ? List.of(fileOrFolder) : List.of();
    }
    return Folders.list(fileOrFolder).stream()
        .filter(file -> file.toString().endsWith(".log") || file.toString().endsWith(".out"))
        .filter(Files::isRegularFile)
        .toList();
  }

  /** Leaves a tenth of the limit at the beginning, and half of it at the end. */
  private static void shorten(Path log, int limit) throws IOException {
    // Another process may watch it too. The lock lies beyond the end, where it hinders no writer.
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw");
        FileLock lock = file.getChannel().tryLock(Long.MAX_VALUE - 1, 1, false)) {
      long length = file.length();
      if (lock == null || length <= limit) {
        return;
      }
      byte[] end = new byte[GAP.length + limit / 2];
      System.arraycopy(GAP, 0, end, 0, GAP.length);
      file.seek(length - limit / 2);
      file.readFully(end, GAP.length, limit / 2);
      file.setLength(limit / 10);
      Files.write(log, end, StandardOpenOption.APPEND);
    }
  }
}
