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

/**
 * Computes the SHA-256 of files, and remembers it until they change: several processes and commands
 * check the same gigabytes, but read them only once.
 */
final class KnownDigests {
  /** The digests of smaller files are not worth keeping beyond the process. */
  static final long LARGE = 1 << 24;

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
        digest = compute(file);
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

  private static String compute(Path file) throws IOException {
    MessageDigest sha = UserCache.sha256();
    byte[] buffer = new byte[1 << 16];
    try (InputStream in = Files.newInputStream(file)) {
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        sha.update(buffer, 0, n);
      }
    }
    return HexFormat.of().formatHex(sha.digest());
  }
}
