package org.estafette.training.files;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.estafette.cache.Cache;
import org.estafette.cache.NoRoomException;
import org.estafette.cache.Sizes;
import org.estafette.cache.UserCache;
import org.estafette.format.download.Retries;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;

/** What a machine has fetched from runs: a {@link CachedPart} of its cache for each content. */
final class FileCache {
  private static final int ID_LENGTH = 32;

  private final Cache cache;
  private final Path folder;
  private final Path digests;
  private final long bound;

  /** {@code root} is the folder of the whole cache. */
  FileCache(Path root, long bound, Cache.Disk disk) {
    this.cache = new Cache(root, OptionalLong.of(bound), disk);
    this.folder = cache.fetched();
    this.digests = root.resolve("digests");
    this.bound = bound;
  }

  /** The cache of this machine's user. */
  static FileCache ofUser(long bound) {
    return new FileCache(UserCache.folder(), bound, Cache.Disk.REAL);
  }

  Path folder() {
    return folder;
  }

  /** The file with the digest that a path had when it last matched a run's data. */
  Path noteOnCopy(Path copy) throws IOException {
    return digests.resolve(UserCache.key(List.of("copy", copy.toRealPath().toString())));
  }

  /** Refuses a part whose file names this platform cannot store. */
  CachedPart entry(ListedPart part) {
    part.checkNamesOn(Platform.current());
    String id = KnownDigests.ofLines(List.of(part.sha256(), part.name()));
    return new CachedPart(folder.resolve(id.substring(0, ID_LENGTH)));
  }

  /**
   * Makes room for parts, and keeps their entries from being removed.
   *
   * @return ends that
   * @throws ConfigException if they do not fit; then nothing was removed
   */
  Runnable reserve(List<ListedPart> parts, Consumer<Notice> notices) throws IOException {
    return reserve(parts, FileCache::about, notices);
  }

  /** The same for parts that the cache lists under other words. */
  Runnable reserve(
      List<ListedPart> parts, Function<ListedPart, String> about, Consumer<Notice> notices)
      throws IOException {
    try {
      return cache.reserve(claims(parts, about), notices);
    } catch (IOException e) {
      throw refusal(e);
    }
  }

  /** Refuses what {@link #reserve} would refuse, but removes nothing. */
  void checkRoom(List<ListedPart> parts, Consumer<Notice> notices) throws IOException {
    try {
      cache.checkRoom(claims(parts, FileCache::about), notices);
    } catch (IOException e) {
      throw refusal(e);
    }
  }

  private List<Cache.Claim> claims(List<ListedPart> parts, Function<ListedPart, String> about) {
    return parts.stream()
        .map(part -> new Cache.Claim(entry(part).entry(), part.bytes(), about.apply(part)))
        .toList();
  }

  private static String about(ListedPart listed) {

    return Stream.of(Part.values())
        .filter(part -> part.key.equals(listed.key()))
        .map(part -> "a run's " + part.label + (part.isData() ? ", " + listed.name() : ""))
        .findAny()
        .orElse("");
  }

  private ConfigException refusal(IOException cause) throws InterruptedIOException {
    Retries.checkInterrupt();
    return switch (cause) {
      case NoRoomException.BeyondBound e -> beyondBound(e.needed, e.busy, e);
      case NoRoomException.BeyondDisk e -> beyondDisk(e.needed, e.free, e);
      default -> unusable(cause);
    };
  }

  private ConfigException beyondBound(long needed, long busy, IOException cause) {
    return new ConfigException(
        "the files to fetch have "
            + Sizes.bytes(needed)
            + (busy == 0 ? "" : ", and other nodes use " + Sizes.bytes(busy) + " of the cache")
            + " (expected at most files.cache-size = "
            + Sizes.bytes(bound)
            + "); allow more with --set files.cache-size="
            + Math.ceilDiv(needed + busy, 1_000_000_000)
            + "GB, or bring copies with --base and --data",
        cause);
  }

  private ConfigException beyondDisk(long needed, long free, IOException cause) {
    return new ConfigException(
        Texts.format(
            "the disk of %s has room for %s (expected %s for the files to fetch); free some, or set"
                + " %s to a folder on another disk",
            folder, Sizes.bytes(free), Sizes.bytes(needed), UserCache.VARIABLE),
        cause);
  }

  ConfigException unusable(IOException cause) {
    return new ConfigException(
        Texts.format(
            "cannot keep the run's files in %s: %s; set %s to a folder that can be written",
            folder, UserCache.reason(cause), UserCache.VARIABLE),
        cause);
  }
}
