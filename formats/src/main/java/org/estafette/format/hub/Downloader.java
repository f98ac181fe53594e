package org.estafette.format.hub;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.estafette.cache.Sizes;
import org.estafette.format.ModelFileException;
import org.estafette.format.download.PartialFile;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.ProgressPrinter;
import org.estafette.notice.Texts;
import org.estafette.platform.Flock;

/** Brings files of one commit into the cache. A file appears there only with the right hash. */
record Downloader(
    HubName pinned,
    HubApi api,
    CachedRepository cache,
    ProgressPrinter progress,
    HubSettings settings) {
  /** The limit of huggingface_hub. A mirror may serve larger files, so they are still tried. */
  private static final long MAX_HTTP_BYTES = 50_000_000_000L;

  /** Fetches files in the given order, if the disk has room for all of them. */
  void fetch(List<String> names) throws IOException {
    String current = "";
    try {
      List<RemoteFile> files = new ArrayList<>();
      for (String name : names) {
        current = name;
        files.add(api.describe(pinned, name));
      }
      announce(files.stream().filter(file -> !Files.exists(cache.blob(file))).toList());
      for (RemoteFile file : files) {
        current = file.name();
        fetch(file);
      }
    } catch (TransferException e) {
      throw new ModelFileException(
          Texts.format(
              "%s: %s could not be downloaded (%s); the same command continues the download",
              pinned.repository(), current, e.getMessage()),
          e);
    } catch (ModelFileException e) {
      throw e;
    } catch (IOException e) {
      throw new ModelFileException(
          Texts.format(
              "%s could not be stored in %s (%s); HF_HUB_CACHE can name another folder",
              current, cache, e),
          e);
    } finally {
      progress.clear();
    }
  }

  private void announce(List<RemoteFile> missing) throws IOException {
    if (missing.isEmpty()) {
      return;
    }
    long bytes = 0;
    for (RemoteFile file : missing) {
      bytes += Math.max(0, file.size() - cache.partialBytes(file));
      if (file.size() > MAX_HTTP_BYTES) {
        progress.line(
            Notice.note(
                Texts.format(
                    "%s has more than 50 GB, and the Hub serves such files only with Xet, which"
                        + " Estafette lacks; if the download fails, Python's `hf download` can"
                        + " fetch it into the same cache",
                    file.name())));
      }
    }
    long free = cache.freeBytes();
    // Some network file systems report no size at all.
    if (free > 0 && bytes > free) {
      throw ModelFileException.formatted(
          "%s needs %s, but the disk of %s has %s free; make room, or name another folder in"
              + " HF_HUB_CACHE",
          pinned.repository(), Sizes.bytes(bytes), cache, Sizes.bytes(free));
    }
    progress.line(
        Notice.of(
            Label.DOWNLOAD,
            Texts.format(
                "%s: %s%s, %s",
                pinned.repository(),
                missing.getLast().name(),
                missing.size() == 1 ? "" : " and " + (missing.size() - 1) + " more",
                Sizes.bytes(bytes))));
  }

  private void fetch(RemoteFile file) throws IOException {
    Notice waiting =
        Notice.of(Label.DOWNLOAD, "waiting for another program that downloads " + file.name());
    try (Flock lock = cache.lock(file, () -> progress.line(waiting))) {
      if (!Files.exists(cache.blob(file))) {
        store(file);
      }
      cache.link(pinned.revision(), file, settings.symlinks());
    }
  }

  private void store(RemoteFile file) throws IOException {
    String hash;
    try {
      Retries retries = api.retries();
      hash = PartialFile.fetch(new FromHub(file), cache.partial(file), cache.blob(file), retries);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    if (!hash.equals(file.tag())) {
      throw ModelFileException.formatted(
          "%s: %s arrived damaged twice, with the hash %s (expected %s); check the proxy or"
              + " mirror, if you use one",
          pinned.repository(), file.name(), hash, file.tag());
    }
  }

  private final class FromHub extends RemoteFile.Download {
    private final boolean quiet = settings.isOn("HF_HUB_DISABLE_PROGRESS_BARS");
    private final long began = System.nanoTime();
    private long received;

    FromHub(RemoteFile file) {
      super(file);
    }

    @Override
    public InputStream open(PartialFile partial) throws IOException {
      return api.open(pinned, file.name(), partial.length()).bodyAfter(partial);
    }

    @Override
    public void arrived(int bytes, long length) {
      received += bytes;
      if (!quiet) {
        progress.progress(() -> Notice.of(Label.DOWNLOAD, text(length)));
      }
    }

    private String text(long length) {
      String rate = Sizes.rate(received, System.nanoTime() - began);
      return file.name() + ": " + Sizes.bytes(length) + " of " + Sizes.bytes(size()) + ", " + rate;
    }

    @Override
    public void startsAgain() {
      progress.line(Notice.of(Label.DOWNLOAD, file.name() + " has the wrong hash; starting again"));
    }
  }
}
