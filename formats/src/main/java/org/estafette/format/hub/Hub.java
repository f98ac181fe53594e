package org.estafette.format.hub;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.format.ModelFileException;
import org.estafette.format.hub.HubApi.Listing;
import org.estafette.format.hub.Snapshot.NotCachedException;
import org.estafette.format.hub.TransferException.Reach;
import org.estafette.notice.Notice;
import org.estafette.notice.ProgressPrinter;
import org.jspecify.annotations.Nullable;

/**
 * Turns a name into a folder. A branch or tag is looked up on the Hub each time, and a commit only
 * if the cache cannot answer. If the Hub cannot be reached or refuses, the cache is used alone.
 */
public final class Hub {
  /** Snapshots that were used without the Hub. A command opens one often, but waits only once. */
  private static final Set<Path> USED_ALONE = ConcurrentHashMap.newKeySet();

  private static final Snapshot.Source NO_SOURCE =
      files -> {
        throw new NotCachedException(files.getFirst());
      };

  private final HubSettings settings;
  private final ProgressPrinter progress;
  private final boolean hasStandIn;

  @FunctionalInterface
  public interface Selection {
    /**
     * May be called again for the cache alone. The files without which it fails should come last,
     * so that an interrupted download is not later taken for a whole one.
     */
    void fetchFrom(Snapshot snapshot) throws IOException;
  }

  Hub(HubSettings settings, PrintStream out) {
    this(settings, new ProgressPrinter(out, false), false);
  }

  private Hub(HubSettings settings, ProgressPrinter progress, boolean hasStandIn) {
    this.hasStandIn = hasStandIn;
    this.settings = settings;
    this.progress = progress;
  }

  /** The Hub and the cache that the environment names. Progress goes to standard error. */
  public static Hub ofEnvironment() {
    return new Hub(HubSettings.ofProcess(), System.err);
  }

  /** This client without the user's token, for names that another machine has chosen. */
  public Hub anonymous() {
    return new Hub(settings.anonymous(), progress, hasStandIn);
  }

  /**
   * This client for a machine that can get the data from another, and so does not wait for long.
   */
  public Hub withStandIn() {
    return new Hub(settings, progress, true);
  }

  private HubApi api() {
    return hasStandIn
        ? new HubApi(settings, HubPatience.BRIEF, _ -> {})
        : new HubApi(settings, HubPatience.LONG, progress::line);
  }

  /**
   * Reads parts of the files of a commit, without bringing them into the cache.
   *
   * @param notices is told when they wait for the Hub
   */
  public HubRanges ranges(DataSetFiles files, Consumer<Notice> notices) {
    return new HubRanges(files, settings, api(), new RangePatience(hasStandIn, notices));
  }

  /** Whether a failure is one of the network or the server, and so says nothing about the files. */
  public static boolean isOutage(@Nullable Throwable failure) {
    return HubHttp.has(failure, TransferException.class);
  }

  /** Whether the Hub has refused a request, which says nothing about the files either. */
  public static boolean isRefusal(IOException failure) {
    return failure instanceof RefusalException;
  }

  /** The cache that the environment names. Other programs share it, so nothing is removed there. */
  public static Path cache() {
    return HubSettings.ofProcess().cache();
  }

  /** The folder that the cache has for a name, without asking the Hub; null if it has none. */
  public static @Nullable Path cachedFolder(HubName name) throws IOException {
    CachedRepository cache = new CachedRepository(HubSettings.ofProcess().cache(), name);
    String commit = cache.commit(name);
    return commit == null ? null : cache.snapshot(commit);
  }

  /** Whether the Hub has ever said that users of a model must accept its terms. It is not asked. */
  public static boolean isGated(HubName name) {
    return new CachedRepository(HubSettings.ofProcess().cache(), name).isGated();
  }

  /**
   * The file that the cache has under a SHA-256, for any model; null if it has none. Only large
   * files are kept under that digest.
   */
  public static @Nullable Path cachedFile(String sha256) {
    try (Stream<Path> models = Files.list(HubSettings.ofProcess().cache())) {
      return models
          .map(model -> CachedRepository.blob(model, sha256))
          .filter(Files::isRegularFile)
          .findAny()
          .orElse(null);
    } catch (IOException noCache) {
      return null;
    }
  }

  /**
   * Brings the selected files of a model into the cache.
   *
   * @throws ModelFileException if the model is unknown, gated or out of reach; it says which
   */
  public Snapshot fetch(HubName name, Selection selection) throws IOException {
    CachedRepository cache = new CachedRepository(settings.cache(), name);
    if (settings.offline()) {
      return cached(name, cache, selection, "HF_HUB_OFFLINE forbids a download");
    }
    if (name.isPinned() && USED_ALONE.contains(cache.snapshot(name.revision()))) {
      try {
        return select(new Snapshot(name, cache, NO_SOURCE), selection);
      } catch (NotCachedException more) {
        USED_ALONE.remove(cache.snapshot(name.revision()));
      }
    }
    try (HubApi api = api()) {
      boolean patient = hasStandIn || cache.commit(name) == null;
      while (true) {
        try {
          return online(name, cache, selection, api, patient);
        } catch (TransferException e) {
          String reason = "the Hub cannot be reached (" + e.getMessage() + ")";
          try {
            Snapshot alone = cached(name, cache, selection, reason);
            if (!alone.isGuessed() || patient || !e.reached(Reach.SERVER)) {
              return usedAlone(alone, reason);
            }
          } catch (ModelFileException notCached) {
            if (patient || !e.reached(HubApi.worthWaiting(name))) {
              String message = hasStandIn ? reason : String.valueOf(notCached.getMessage());
              throw new ModelFileException(message, e);
            }
          }
          patient = true; // The cache may have only a part.
        }
      }
    } catch (RefusalException e) {
      try {
        return usedAlone(cached(name, cache, selection, e.answer()), e.answer());
      } catch (ModelFileException notCached) {
        throw e;
      }
    }
  }

  private Snapshot usedAlone(Snapshot snapshot, String reason) {
    USED_ALONE.add(snapshot.folder());
    progress.line(Notice.note(reason + ", so " + snapshot.name() + " comes from the cache"));
    return snapshot;
  }

  /** A commit on the Hub. Its list of files is asked for once, if it is needed. */
  private final class Online implements Snapshot.Source {
    private final HubName name;
    private final CachedRepository cache;
    private final HubApi api;
    private final boolean patient;
    private @Nullable Listing listing;

    Online(HubName name, CachedRepository cache, HubApi api, boolean patient) {
      this.name = name;
      this.cache = cache;
      this.api = api;
      this.patient = patient;
    }

    private Listing listing() throws IOException {
      if (listing == null) {
        listing = cache.noted(api.list(name, patient));
      }
      return listing;
    }

    HubName pinned() throws IOException {
      return name.isPinned() ? name : name.at(listing().commit());
    }

    @Override
    public Set<String> files() throws IOException {
      return filesBelow("").keySet();
    }

    @Override
    public @Nullable Set<String> fewFiles() throws IOException {
      return listing().isWhole() ? listing().files() : null;
    }

    @Override
    public Map<String, Long> filesBelow(String folder) throws IOException {
      return api.files(pinned(), listing(), folder);
    }

    @Override
    public Boolean has(String file) throws IOException {
      return listing().files().contains(file) || api.has(pinned(), file);
    }

    @Override
    public void fetch(List<String> files) throws IOException {
      new Downloader(pinned(), api, cache, progress, settings).fetch(files);
    }
  }

  /**
   * @param patient false if the cache may stand in for the Hub
   */
  private Snapshot online(
      HubName name, CachedRepository cache, Selection selection, HubApi api, boolean patient)
      throws IOException {
    Online source = new Online(name, cache, api, patient);
    HubName pinned = source.pinned();
    Snapshot snapshot = select(new Snapshot(pinned, cache, source), selection);
    // Until now the name meant the former commit, whose files are all there.
    cache.setCommit(name, pinned.revision());
    return snapshot;
  }

  /** As {@link #fetch}, from the cache alone. */
  public Snapshot cached(HubName name, Selection selection) throws IOException {
    return cached(name, new CachedRepository(settings.cache(), name), selection, "it is not asked");
  }

  private Snapshot cached(HubName name, CachedRepository cache, Selection selection, String reason)
      throws IOException {
    String commit = cache.commit(name);
    if (commit == null) {
      throw ModelFileException.formatted(
          "%s: there is no such folder, the cache %s has no such model, and %s",
          name, settings.cache(), reason);
    }
    try {
      return select(new Snapshot(name.at(commit), cache, NO_SOURCE), selection);
    } catch (NotCachedException e) {
      throw new ModelFileException(
          name + ": the cache " + cache + " lacks " + e.getMessage() + ", and " + reason, e);
    }
  }

  private static Snapshot select(Snapshot snapshot, Selection selection) throws IOException {
    selection.fetchFrom(snapshot);
    return snapshot;
  }
}
