package org.estafette.training.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.download.PartialFile;
import org.estafette.format.download.Retries;
import org.estafette.format.download.Transfer;
import org.estafette.format.hub.Hub;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Flock;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/** Brings a part into the cache: from this disk what is there, and the rest from the run. */
final class Download {
  /** Files that are fetched at once, because each small one costs a round trip. */
  private static final int STREAMS = 4;

  /** Smaller files are not worth looking for in the Hub's cache. */
  private static final long HUB_BYTES = 1 << 20;

  private final Part part;
  private final ListedPart listed;
  private final FileCache cache;
  private final CachedPart entry;
  private final FileSource source;
  private final Retries retries;
  private final Consumer<Notice> notices;

  Download(
      Part part,
      ListedPart listed,
      FileCache cache,
      FileSource source,
      Retries retries,
      Consumer<Notice> notices) {
    this.part = part;
    this.listed = listed;
    this.cache = cache;
    this.entry = cache.entry(listed);
    this.source = source;
    this.retries = retries;
    this.notices = notices;
  }

  /**
   * The entry must be reserved.
   *
   * @param similar a copy on this disk, of which some files may be right; null if there is none
   * @throws IOException if the link fails for too long, or the thread is interrupted
   * @throws ConfigException if trying again cannot help
   */
  void run(@Nullable Path similar) throws IOException {
    if (!run(similar, null)) {
      notices.accept(
          Notice.of(Label.FILES, "the " + part.label + " is in the cache " + cache.folder()));
    }
  }

  /** Fetches one of several entries with shared progress, and returns whether any was missing. */
  boolean runWith(FetchProgress progress) throws IOException {
    return run(null, progress);
  }

  private boolean run(@Nullable Path similar, @Nullable FetchProgress shared) throws IOException {
    try {
      return !entry.isComplete(listed) && complete(similar, shared);
    } catch (UncheckedIOException e) {
      Retries.checkInterrupt();
      throw cache.unusable(Objects.requireNonNull(e.getCause()));
    } catch (FileNotFoundException e) {
      throw ConfigException.formatted(
          "cannot fetch the run's %s: %s; restore it there, or give a copy of it as it was with"
              + " %s",
          part.label, VisibleText.messageOf(e), part.option);
    }
  }

  /** Returns whether anything had to be fetched. */
  private boolean complete(@Nullable Path similar, @Nullable FetchProgress shared)
      throws IOException {
    Notice waiting =
        Notice.of(Label.FILES, "waiting for another node that fetches the " + part.label);
    try (Flock _ = entry.lockForWriting(() -> notices.accept(waiting))) {
      if (entry.isComplete(listed)) {
        return false;
      }
      List<Integer> missing = new ArrayList<>();
      long bytes = 0;
      for (int index = 0; index < listed.files().size(); index++) {
        if (!CopyCheck.has(target(index), file(index)) && !copy(index, similar)) {
          missing.add(index);
          bytes += Math.max(0, file(index).size() - entry.partial(index).toFile().length());
        }
      }
      if (shared != null) {
        fetch(new ConcurrentLinkedQueue<>(missing), shared);
      } else if (!missing.isEmpty()) {
        FetchProgress progress =
            new FetchProgress(
                "the " + part.label,
                listed.bytes(),
                listed.bytes() - bytes,
                notices,
                System::nanoTime);
        progress.begin();
        fetch(new ConcurrentLinkedQueue<>(missing), progress);
        progress.end();
      }
      entry.markComplete(listed);
      return !missing.isEmpty();
    }
  }

  private ListedFile file(int index) {
    return listed.files().get(index);
  }

  private Path target(int index) {
    return entry.root(listed).resolve(file(index).name());
  }

  /** Copies a file if this disk has it. A link would change when the user's file does. */
  private boolean copy(int index, @Nullable Path similar) throws InterruptedIOException {
    ListedFile file = file(index);
    Path from = similar == null ? null : similar.resolve(file.name());
    if (from == null || !CopyCheck.has(from, file)) {
      from = part.isData() || file.size() < HUB_BYTES ? null : Hub.cachedFile(file.sha256());
    }
    if (from == null) {
      return false;
    }
    Path copy = from;
    try {
      Transfer local = new ListedTransfer(file, at -> skipped(copy, at), _ -> {}, () -> {});
      return isRight(
          index, PartialFile.fetchOnce(local, entry.partial(index), target(index), Retries.none()));
    } catch (IOException unreadable) {
      Retries.checkInterrupt();
      return false;
    }
  }

  private static InputStream skipped(Path file, long bytes) throws IOException {
    return Channels.newInputStream(FileChannel.open(file).position(bytes));
  }

  /** Whether a file has arrived with its digest, which then need not be computed again. */
  private boolean isRight(int index, String digest) {
    if (!digest.equals(file(index).sha256())) {
      return false;
    }
    try {
      KnownDigests.set(target(index), digest);
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void fetch(Queue<Integer> missing, FetchProgress progress) throws IOException {
    // An interrupt frees a virtual thread from any socket.
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletionService<Boolean> streams = new ExecutorCompletionService<>(threads);
      try {
        for (int i = 0; i < STREAMS; i++) {
          var _ =
              streams.submit(() -> {
                for (Integer index; (index = missing.poll()) != null; ) {
                  fetchChecked(index, progress);
                }
                return true;
              });
        }
        for (int i = 0; i < STREAMS; i++) {
          streams.take().get();
        }
      } finally {
        threads.shutdownNow();
      }
    } catch (InterruptedException e) {
      throw Retries.interrupted();
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException io -> throw io;
        case RuntimeException unchecked -> throw unchecked;
        case null, default -> throw new IllegalStateException(e);
      }
    }
  }

  private void fetchChecked(int index, FetchProgress progress) throws IOException {
    ListedFile file = file(index);
    String name = VisibleText.of(listed.nameOf(file));
    Notice again = Notice.of(Label.FETCHING, name + " again, because its SHA-256 was wrong");
    Transfer transfer =
        new ListedTransfer(
            file,
            from -> source.open(file.sha256(), from),
            progress::add,
            () -> notices.accept(again));
    if (!isRight(
        index, PartialFile.fetch(transfer, entry.partial(index), target(index), retries))) {
      throw ConfigException.formatted(
          "%s of the run's %s arrived twice with another content (expected SHA-256 %s); check"
              + " that file on the coordinator, or give a copy with %s",
          name, part.label, file.sha256(), part.option);
    }
  }
}
