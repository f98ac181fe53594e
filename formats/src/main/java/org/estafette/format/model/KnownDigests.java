package org.estafette.format.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.commons.io.function.IOSupplier;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.Sizes;
import org.estafette.cache.UserCache;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.platform.FileVersion;
import org.estafette.platform.Sha256;

/**
 * Computes the SHA-256 of files, and remembers it until they change: several processes and commands
 * check the same gigabytes, but read them only once.
 */
public final class KnownDigests {
  /** The digests of smaller files are not worth keeping beyond the process. */
  public static final long LARGE = 1 << 24;

  /** Reading a file of this size takes long enough to say so. */
  private static final long SLOW = 1_000_000_000;

  private static final long PROGRESS_NANOS = 5_000_000_000L;

  private static final Map<String, String> IN_PROCESS = new ConcurrentHashMap<>();

  private KnownDigests() {}

  static String of(Path file) throws IOException {
    // Like a download, this may happen in any command, whose output must stay clean.
    Consumer<Notice> progress = Files.size(file) < SLOW ? _ -> {} : Notices.printer(System.err);
    return cached(file, () -> compute(file, progress, System::nanoTime));
  }

  /**
   * The digest of a file, as 64 hexadecimal digits.
   *
   * @param progress is told of bytes that are done, whether or not they had to be read
   * @throws InterruptedIOException if the thread is interrupted
   */
  public static String of(Path file, LongConsumer progress) throws IOException {
    AtomicLong left = new AtomicLong(Files.size(file));
    LongConsumer counted = progress.andThen(bytes -> left.addAndGet(-bytes));
    String digest = cached(file, () -> read(file, counted));
    progress.accept(left.get());
    return digest;
  }

  private static String cached(Path file, IOSupplier<String> reading) throws IOException {
    FileVersion version = FileVersion.of(file);
    String key = key(file, version);
    String digest = IN_PROCESS.get(key);
    if (digest == null) {
      boolean keep = version.size() >= LARGE && version.isSettled();
      digest = keep ? recall(key) : "";
      if (digest.isEmpty()) {
        digest = reading.get();
        if (keep) {
          remember(key, digest);
        }
      }
      IN_PROCESS.put(key, digest);
    }
    return digest;
  }

  /** Records the digest of a file that the caller has written and checked. */
  public static void set(Path file, String digest) throws IOException {
    FileVersion version = FileVersion.of(file);
    IN_PROCESS.put(key(file, version), digest);
    if (version.size() >= LARGE) {
      remember(key(file, version), digest);
    }
  }

  private static String key(Path file, FileVersion version) throws IOException {
    return UserCache.key(List.of(file.toRealPath().toString(), version.toString()));
  }

  public static String ofLines(List<String> lines) {
    MessageDigest sha = Sha256.start();
    lines.forEach(line -> sha.update((line + "\n").getBytes(StandardCharsets.UTF_8)));
    return HexFormat.of().formatHex(sha.digest());
  }

  /** What was {@link #remember remembered}; empty unless the note is there and complete. */
  public static String recall(String key) {
    try {
      String digest = Files.readString(note(key));
      return digest.matches("[0-9a-f]{64}") ? digest : "";
    } catch (IOException e) {
      return "";
    }
  }

  /**
   * Keeps a digest for other processes, if the cache can be written.
   *
   * @param key hexadecimal digits that change whenever the content may have
   */
  public static void remember(String key, String digest) {
    try {
      CacheFiles.write(note(key), part -> Files.writeString(part, digest));
    } catch (IOException e) {
      // The next process reads the file again.
    }
  }

  /** Where the cache keeps what is known under a key. */
  public static Path note(String key) {
    return UserCache.folder().resolve("digests").resolve(key);
  }

  static String compute(Path file, Consumer<Notice> progress, LongSupplier clock)
      throws IOException {
    long size = Files.size(file);
    progress.accept(
        Notice.of(Label.DIGEST, "reading " + file + ", " + Sizes.bytes(size) + ", once"));
    AtomicLong done = new AtomicLong();
    AtomicLong reported = new AtomicLong(clock.getAsLong());
    return read(
        file,
        bytes -> {
          long now = clock.getAsLong();
          if (done.addAndGet(bytes) < size && now - reported.get() >= PROGRESS_NANOS) {
            reported.set(now);
            progress.accept(
                Notice.of(Label.DIGEST, 100 * done.get() / size + " % of " + file.getFileName()));
          }
        });
  }

  private static String read(Path file, LongConsumer progress) throws IOException {
    MessageDigest sha = Sha256.start();
    byte[] buffer = new byte[1 << 16];
    try (InputStream in = Files.newInputStream(file)) {
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException("interrupted while reading " + file);
        }
        sha.update(buffer, 0, n);
        progress.accept(n);
      }
    }
    return HexFormat.of().formatHex(sha.digest());
  }
}
