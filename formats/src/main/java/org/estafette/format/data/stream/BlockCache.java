package org.estafette.format.data.stream;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheEntry;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.CacheKind;
import org.estafette.cache.UserCache;
import org.estafette.device.Cancellation;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.token.TokenCache;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * Keeps blocks of tokens in the machine's cache. Other threads make them, ahead of time if they are
 * expected. A block stays only until the cache needs its room. Thread-safe.
 */
final class BlockCache {
  private static final String FILE = "training.bin";
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

  /** A wait is reported after this time, unless something has failed before. */
  private static final Duration QUIET = Duration.ofSeconds(10);

  /** An open block that nobody has read for so long may go. */
  private static final Duration IDLE = Duration.ofMinutes(1);

  private static final int MAKERS = 4;

  /** Blocks that were expected here and read elsewhere are forgotten beyond this number. */
  private static final int REMEMBERED = 1024;

  record Id(int source, int block) {}

  interface Origin {
    /** Equal for blocks with the same tokens. */
    String key(Id id);

    /** About the size of its file; 0 if that is not known. */
    long bytes(Id id);

    /**
     * Writes a {@link BlockFile}.
     *
     * @param urgent whether somebody is waiting for it
     * @throws IOException with a {@link RangeFile.Outage} behind it if a later attempt may succeed
     */
    void write(Id id, Path file, BooleanSupplier urgent) throws IOException;
  }

  private static final class Open {
    final BlockFile file;
    final Runnable release;
    volatile long used = System.nanoTime();

    Open(BlockFile file, Runnable release) {
      this.file = file;
      this.release = release;
    }
  }

  private final Origin origin;
  private final Path folder;
  private final int vocabulary;
  private final Consumer<Notice> notices;
  private final Map<Id, Open> open = new ConcurrentHashMap<>();
  private final Map<Id, Future<Boolean>> making = new ConcurrentHashMap<>();
  private final Set<Id> awaited = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor makers =
      new ThreadPoolExecutor(
          MAKERS,
          MAKERS,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().name("estafette-corpus-", 0).daemon().factory(),
          (task, _) -> ((Future<?>) task).cancel(false));

  BlockCache(Origin origin, Path folder, int vocabulary, Consumer<Notice> notices) {
    this.origin = origin;
    this.folder = folder;
    this.vocabulary = vocabulary;
    this.notices = notices;
    makers.allowCoreThreadTimeOut(true);
  }

  private Path entry(Id id) {
    return folder.resolve(TokenCache.key(List.of(origin.key(id).getBytes(StandardCharsets.UTF_8))));
  }

  /**
   * Begins to make a block, unless that has been done. If it fails, it is made anew when needed.
   */
  void expect(Id id) {
    if (!open.containsKey(id)) {
      var _ = make(id);
    }
  }

  /** Ends the work on blocks, and lets the cache remove all of them. */
  synchronized void close() throws IOException {
    makers.shutdownNow();
    try {
      var _ = makers.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    for (Id id : open.keySet()) {
      close(id);
    }
  }

  /** The result is false if the attempt has failed before anybody asked for the block. */
  private Future<Boolean> make(Id id) {
    if (making.size() > REMEMBERED && !making.containsKey(id)) {
      making.values().removeIf(Future::isDone);
    }
    return making.computeIfAbsent(id, _ -> makers.submit(() -> attempt(id)));
  }

  private boolean attempt(Id id) throws IOException {
    Runnable release = reserve(id);
    try {
      Path entry = entry(id);
      CacheFiles.Writer block =
          part -> origin.write(id, part.resolve(FILE), () -> awaited.contains(id));
      CacheFiles.Writer maker = _ -> CacheFiles.writeFolder(entry, this::isComplete, block);
      CacheFiles.makeOnce(entry, this::isComplete, () -> {}, maker);
      UserCache.get().trim(folder, _ -> {});
      return true;
    } catch (IOException | RuntimeException e) {
      if (awaited.contains(id)) {
        throw e;
      }
      return false; // The cause may be long gone when the block is needed.
    } finally {
      awaited.remove(id);
      release.run();
    }
  }

  private boolean isComplete(Path entry) {
    return BlockFile.isComplete(entry.resolve(FILE), TokenArray.width(vocabulary));
  }

  /** Blocks come and go all the time, so the user is not told what has made room. */
  private Runnable reserve(Id id) throws IOException {
    Platform.current().ownerOnly().createFolders(folder);
    CacheEntry entry = new CacheEntry(CacheKind.TOKENS, entry(id));
    return UserCache.get()
        .reserve(List.of(new Cache.Claim(entry, origin.bytes(id), Cache.Claim.BLOCK)), _ -> {});
  }

  /**
   * A block that is open until {@link #close}. It waits through any outage, and says so.
   *
   * @throws CancellationException if the thread's work is cancelled meanwhile
   */
  BlockFile get(Id id) throws IOException {
    Open known = open.get(id);
    if (known == null) {
      known = await(id);
    }
    known.used = System.nanoTime();
    return known.file;
  }

  private Open await(Id id) throws IOException {
    long began = System.nanoTime();
    Duration due = QUIET;
    Duration pause = FIRST_PAUSE;
    long retryAt = began;
    String cause = "";
    boolean told = false;
    while (true) {
      Cancellation.check();
      try {
        if (System.nanoTime() - retryAt < 0) {
          Retries.sleep(POLL);
        } else if (tryFor(id, POLL)) {
          Open opened = opened(id);
          if (opened != null) {
            if (told) {
              notices.accept(Notice.note("the corpus has arrived, and training goes on"));
            }
            return opened;
          }
        }
      } catch (RangeFile.Outage e) {
        e.checkPassing();
        // One failure is nothing to speak of.
        due = cause.isEmpty() || told ? due : Duration.ZERO;
        cause = ", because " + VisibleText.messageOf(e);
        retryAt = System.nanoTime() + pause.toNanos();
        pause = Collections.min(List.of(pause.multipliedBy(2), LONGEST_PAUSE));
      }
      Duration waited = Duration.ofNanos(System.nanoTime() - began);
      if (waited.compareTo(due) >= 0) {
        String text = cause + " (" + waited.toSeconds() + " s so far)";
        notices.accept(Notice.of(Label.WAITING, "for the next block of the corpus" + text));
        due = waited.multipliedBy(4).plus(QUIET);
        told = true;
      }
    }
  }

  /**
   * Whether the block is made within that time.
   *
   * @throws RangeFile.Outage if this attempt has failed, and the next may succeed
   */
  boolean tryFor(Id id, Duration time) throws IOException {
    awaited.add(id);
    Future<Boolean> attempt = make(id);
    try {
      return attempt.get(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (CancellationException e) {
      throw new IOException("the corpus is closed", e);
    } catch (InterruptedException e) {
      throw Retries.interrupted();
    } catch (ExecutionException e) {
      RangeFile.Outage outage = RangeFile.Outage.behind(e);
      throw outage != null
          ? outage
          : e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } finally {
      if (attempt.isDone()) {
        making.remove(id, attempt);
        awaited.remove(id);
      }
    }
  }

  /** Null if the cache has removed it again. */
  private synchronized @Nullable Open opened(Id id) throws IOException {
    for (Map.Entry<Id, Open> other : open.entrySet()) {
      if (System.nanoTime() - other.getValue().used > IDLE.toNanos()
          && !other.getKey().equals(id)) {
        close(other.getKey());
      }
    }
    if (!open.containsKey(id)) {
      Runnable release = reserve(id);
      if (!isComplete(entry(id))) {
        release.run();
        return null;
      }
      open.put(id, new Open(new BlockFile(entry(id).resolve(FILE), vocabulary), release));
    }
    return open.get(id);
  }

  /** Lets the cache remove a block. Whoever still reads it has to get it again. */
  void close(Id id) throws IOException {
    Open closed = open.remove(id);
    if (closed != null) {
      closed.file.close();
      closed.release.run();
    }
  }

  /**
   * The file of a block from an offset on; null unless it is there, or is made within that time.
   */
  @Nullable InputStream stream(Id id, long from, Duration time) throws IOException {
    Path file = entry(id).resolve(FILE);
    if (!Files.exists(file) && !tryFor(id, time)) {
      return null;
    }
    making.remove(id);
    try {
      return Channels.newInputStream(FileChannel.open(file).position(from));
    } catch (NoSuchFileException e) {
      return null;
    }
  }
}
