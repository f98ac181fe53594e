package org.estafette.format.model;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Computes the SHA-256 of files, and remembers it until they change: several processes and commands
 * check the same gigabytes, but read them only once.
 */
final class KnownDigests {
  /** The digests of smaller files are not worth keeping beyond the process. */
  static final long LARGE = 1 << 24;

  /** Reading a file of this size takes long enough to say so. */
  private static final long SLOW = 1_000_000_000;

  private static final long PROGRESS_NANOS = 5_000_000_000L;

  /** A file that changed more recently could change again without getting another time. */
  private static final Duration SETTLED = Duration.ofSeconds(2);

  private static final Map<String, String> IN_PROCESS = new ConcurrentHashMap<>();

  private KnownDigests() {}

  static String of(Path file) throws IOException {
    Map<String, Object> state = state(file);
    String version = UserCache.key(List.of(file.toRealPath().toString(), state.toString()));
    String digest = IN_PROCESS.get(version);
    if (digest == null) {
      boolean keep = Files.size(file) >= LARGE && isSettled(state);
      Path note = UserCache.folder().resolve("digests").resolve(version);
      digest = keep ? recall(note) : "";
      if (digest.isEmpty()) {
        // Like a download, this may happen in any command, whose output must stay clean.
        Consumer<String> progress =
            Files.size(file) < SLOW ? _ -> {} : line -> System.err.println("  " + line);
        digest = compute(file, progress, System::nanoTime);
        if (keep) {
          remember(note, digest);
        }
      }
      IN_PROCESS.put(version, digest);
    }
    return digest;
  }

  /** Unlike the time of modification, ctime cannot be set back. */
  private static Map<String, Object> state(Path file) throws IOException {
    boolean unix = file.getFileSystem().supportedFileAttributeViews().contains("unix");
    return new TreeMap<>(
        Files.readAttributes(
            file, unix ? "unix:size,lastModifiedTime,ctime,ino" : "size,lastModifiedTime"));
  }

  private static boolean isSettled(Map<String, Object> state) {
    Instant limit = Instant.now().minus(SETTLED);
    return state.get("lastModifiedTime") instanceof FileTime t && t.toInstant().isBefore(limit);
  }

  /** Empty unless the note is there and complete. */
  private static String recall(Path note) {
    try {
      String digest = Files.readString(note);
      return digest.matches("[0-9a-f]{64}") ? digest : "";
    } catch (IOException e) {
      return "";
    }
  }

  private static void remember(Path note, String digest) {
    try {
      Files.createDirectories(note.resolveSibling(""));
      Files.writeString(note, digest);
    } catch (IOException e) {
      // The next process reads the file again.
    }
  }

  static String compute(Path file, Consumer<String> progress, LongSupplier clock)
      throws IOException {
    long size = Files.size(file);
    progress.accept("digest    reading " + file + ", " + BaseCache.size(size) + ", once");
    MessageDigest sha = UserCache.sha256();
    byte[] buffer = new byte[1 << 16];
    long done = 0;
    long reported = clock.getAsLong();
    try (InputStream in = Files.newInputStream(file)) {
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        sha.update(buffer, 0, n);
        done += n;
        long now = clock.getAsLong();
        if (now - reported >= PROGRESS_NANOS && done < size) {
          reported = now;
          progress.accept("digest    " + 100 * done / size + " % of " + file.getFileName());
        }
      }
    }
    return HexFormat.of().formatHex(sha.digest());
  }
}
