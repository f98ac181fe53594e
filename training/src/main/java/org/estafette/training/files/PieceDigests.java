package org.estafette.training.files;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.estafette.cache.CacheFiles;
import org.estafette.format.download.Retries;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Notice;
import org.estafette.platform.FileVersion;
import org.estafette.platform.Sha256;

/**
 * Hashes the pieces of a file or folder of data on all cores. It reads only those whose version
 * neither the run's manifest nor the user's cache knows.
 */
final class PieceDigests {
  /** So many files take long to read, however small they are. */
  private static final int MANY = 1000;

  private static final int VERSION_DIGITS = 32;

  /** Bytes of a file. */
  record Range(LocalFiles.File file, long offset, long bytes) {
    static Range whole(LocalFiles.File file) {
      return new Range(file, 0, file.version().size());
    }

    /** It changes with each write to the file, and is empty if the next write might not show. */
    String version() {
      FileVersion version = file.version();
      // Without an inode, only the path tells two files of one size and time apart.
      String place = version.inode().isEmpty() ? file.path().toAbsolutePath().toString() : "";
      return file.settled()
          ? KnownDigests.ofLines(List.of(place, file.name(), version + " " + offset + " " + bytes))
              .substring(0, VERSION_DIGITS)
          : "";
    }
  }

  private PieceDigests() {}

  /**
   * The SHA-256 of each range; empty for a file that cannot be opened or read.
   *
   * @param root the file or folder that they are in
   * @param known pieces that were hashed before
   */
  static String[] of(Path root, List<Range> ranges, List<DataPiece> known, Consumer<Notice> notices)
      throws IOException {
    String[] versions = ranges.stream().map(Range::version).toArray(String[]::new);
    String[] digests = new String[ranges.size()];
    Map<String, String> byVersion = new HashMap<>();
    known.forEach(piece -> byVersion.put(piece.version(), piece.sha256()));
    List<Integer> open = lookUp(versions, byVersion, digests);
    boolean large =
        ranges.size() >= MANY
            || ranges.stream().mapToLong(Range::bytes).sum() >= KnownDigests.LARGE;
    if (large && !open.isEmpty()) {
      recall(root, byVersion);
      open = lookUp(versions, byVersion, digests);
    }
    if (!open.isEmpty()) {
      long total = open.stream().mapToLong(i -> ranges.get(i).bytes()).sum();
      hash(ranges, open, digests, CopyCheck.progress(root, total, notices));
      if (large) {
        remember(root, versions, digests);
      }
    }
    return digests;
  }

  /** Returns the indices that are not known. */
  private static List<Integer> lookUp(
      String[] versions, Map<String, String> byVersion, String[] digests) {
    List<Integer> open = new ArrayList<>();
    for (int i = 0; i < versions.length; i++) {
      digests[i] = versions[i].isEmpty() ? "" : byVersion.getOrDefault(versions[i], "");
      if (digests[i].isEmpty()) {
        open.add(i);
      }
    }
    return open;
  }

  private static void hash(
      List<Range> ranges, List<Integer> open, String[] digests, LongConsumer progress)
      throws IOException {
    AtomicInteger next = new AtomicInteger();
    Callable<Boolean> work =
        () -> {
          byte[] buffer = new byte[1 << 16];
          for (int n = next.getAndIncrement(); n < open.size(); n = next.getAndIncrement()) {
            digests[open.get(n)] = hash(ranges.get(open.get(n)), buffer, progress);
          }
          return true;
        };
    int threads = Math.min(open.size(), Runtime.getRuntime().availableProcessors());
    try (ExecutorService pool =
        Executors.newFixedThreadPool(
            threads, Thread.ofPlatform().daemon().name("estafette-hashing").factory())) {
      for (Future<Boolean> done : pool.invokeAll(Collections.nCopies(threads, work))) {
        done.get();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while hashing the data");
    } catch (ExecutionException e) {
      throw new IOException("cannot hash the data: " + e.getCause(), e);
    }
  }

  private static String hash(Range range, byte[] buffer, LongConsumer progress)
      throws InterruptedIOException {
    MessageDigest sha = Sha256.start();
    try (InputStream in = Files.newInputStream(range.file().path())) {
      in.skipNBytes(range.offset());
      for (long left = range.bytes(); left > 0; ) {
        int count = in.read(buffer, 0, (int) Math.min(left, buffer.length));
        if (count < 0) {
          break;
        }
        Retries.checkInterrupt();
        sha.update(buffer, 0, count);
        progress.accept(count);
        left -= count;
      }
      return HexFormat.of().formatHex(sha.digest());
    } catch (IOException e) {
      // A listed file need not be one that the data's reader opens.
      Retries.checkInterrupt();
      return "";
    }
  }

  /** One note has all pieces of a folder, since a note for each would cost as much as hashing. */
  private static Path note(Path root) throws IOException {
    return KnownDigests.note(KnownDigests.ofLines(List.of("pieces", root.toRealPath().toString())));
  }

  private static void recall(Path root, Map<String, String> byVersion) {
    try (BufferedReader note = Files.newBufferedReader(note(root))) {
      note.lines()
          .map(line -> line.split(" ", 2))
          .filter(pair -> pair.length == 2 && ListedFile.isDigest(pair[1]))
          .forEach(pair -> byVersion.putIfAbsent(pair[0], pair[1]));
    } catch (IOException | UncheckedIOException e) {
      // The files are read again.
    }
  }

  private static void remember(Path root, String[] versions, String[] digests) {
    try {
      CacheFiles.write(
          note(root),
          part -> {
            try (Writer out = Files.newBufferedWriter(part)) {
              for (int i = 0; i < versions.length; i++) {
                out.write(versions[i] + " " + digests[i] + "\n");
              }
            }
          });
    } catch (IOException e) {
      // The next run reads the files again.
    }
  }
}
