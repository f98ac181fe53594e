package org.estafette.actor.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.actor.config.ConfigException;
import org.estafette.format.model.KnownDigests;
import org.estafette.format.model.UserCache;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;

/**
 * What a machine has fetched from runs, with a {@link CacheEntry} for each content. It stays within
 * a bound by removing the entries that were used longest ago. Any number of nodes may share it.
 */
final class FileCache {
  private static final int ID_LENGTH = 32;

  /** Says how many bytes can still be written in a folder; 0 if the file system does not know. */
  @FunctionalInterface
  interface Disk {
    long free(Path folder) throws IOException;
  }

  private final Path folder;
  private final long bound;
  private final Disk disk;

  FileCache(Path folder, long bound, Disk disk) {
    this.folder = folder;
    this.bound = bound;
    this.disk = disk;
  }

  /** The cache of this machine's user. */
  static FileCache ofUser(long bound) {
    return new FileCache(UserCache.fetched(), bound, in -> Files.getFileStore(in).getUsableSpace());
  }

  Path folder() {
    return folder;
  }

  /**
   * @throws ConfigException if this platform cannot keep files with the part's names
   */
  CacheEntry entry(ListedPart part) {
    part.checkNamesOn(Platform.current());
    String id = KnownDigests.ofLines(List.of(part.sha256(), part.name()));
    return new CacheEntry(folder.resolve(id.substring(0, ID_LENGTH)));
  }

  /**
   * Makes room for parts, and keeps their entries from being removed.
   *
   * @return ends that
   * @throws ConfigException if they do not fit; then nothing was removed
   */
  Runnable reserve(List<ListedPart> parts) throws IOException {
    List<Runnable> uses = new ArrayList<>();
    Runnable release = () -> uses.forEach(Runnable::run);
    try (Flock _ = lock()) {
      for (CacheEntry old : toRemove(parts)) {
        old.delete();
      }
      for (ListedPart part : parts) {
        uses.add(entry(part).use(part.bytes()));
      }
      return release;
    } catch (IOException e) {
      release.run();
      Retries.checkInterrupt();
      throw unusable(e);
    }
  }

  /** Refuses what {@link #reserve} would refuse, but removes nothing. */
  void checkRoom(List<ListedPart> parts) throws IOException {
    try (Flock _ = lock()) {
      toRemove(parts);
    } catch (IOException e) {
      Retries.checkInterrupt();
      throw unusable(e);
    }
  }

  private Flock lock() throws IOException {
    return CacheEntry.lock(Files.createDirectories(folder).resolve("lock"), () -> {});
  }

  private List<CacheEntry> toRemove(List<ListedPart> parts) throws IOException {
    Map<CacheEntry, Long> wanted = new LinkedHashMap<>();
    parts.forEach(part -> wanted.put(entry(part), part.bytes()));
    long needed = 0;
    long toWrite = 0;
    for (Map.Entry<CacheEntry, Long> own : wanted.entrySet()) {
      needed += own.getValue();
      toWrite += Math.max(0, own.getValue() - own.getKey().fetchedBytes());
    }
    if (toWrite == 0) {
      return List.of();
    }
    long busy = 0;
    long idle = 0;
    Map<CacheEntry, Long> removable = new LinkedHashMap<>();
    for (CacheEntry other : oldestFirst()) {
      if (wanted.containsKey(other)) {
        continue;
      }
      long fetched = other.fetchedBytes();
      long bytes = fetched + other.tokenBytes();
      if (other.isInUse()) {
        long coming = Math.max(0, other.plannedBytes() - fetched);
        busy += bytes + coming;
        toWrite += coming;
      } else {
        removable.put(other, bytes);
        idle += bytes;
      }
    }
    if (needed + busy > bound) {
      throw beyondBound(needed, busy);
    }
    long free = disk.free(folder);
    if (free > 0 && toWrite > free + idle) {
      throw beyondDisk(toWrite, free + idle);
    }
    long excess = Math.max(needed + busy + idle - bound, free > 0 ? toWrite - free : 0);
    List<CacheEntry> removed = new ArrayList<>();
    for (Map.Entry<CacheEntry, Long> old : removable.entrySet()) {
      if (excess > 0) {
        removed.add(old.getKey());
        excess -= old.getValue();
      }
    }
    return removed;
  }

  private List<CacheEntry> oldestFirst() throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      // A node that ends marks its entries as used, also while they are being sorted.
      return all.filter(path -> String.valueOf(path.getFileName()).matches("[0-9a-f]{32}"))
          .map(CacheEntry::new)
          .map(entry -> Map.entry(entry, entry.lastUsed()))
          .sorted(Comparator.comparingLong(Map.Entry::getValue))
          .map(Map.Entry::getKey)
          .toList();
    }
  }

  private ConfigException beyondBound(long needed, long busy) {
    return new ConfigException(
        "the files to fetch have "
            + Sizes.bytes(needed)
            + (busy == 0 ? "" : ", and other nodes use " + Sizes.bytes(busy) + " of the cache")
            + " (expected at most files.cache-size = "
            + Sizes.bytes(bound)
            + "); allow more with --set files.cache-size="
            + Math.ceilDiv(needed + busy, 1_000_000_000)
            + "GB, or bring copies with --base and --data");
  }

  private ConfigException beyondDisk(long needed, long free) {
    return new ConfigException(
        "the disk of "
            + folder
            + " has room for "
            + Sizes.bytes(free)
            + " (expected "
            + Sizes.bytes(needed)
            + " for the files to fetch); free some, or set "
            + UserCache.VARIABLE
            + " to a folder on another disk");
  }

  ConfigException unusable(IOException cause) {
    return new ConfigException(
        "cannot keep the run's files in "
            + folder
            + ": "
            + UserCache.reason(cause)
            + "; set "
            + UserCache.VARIABLE
            + " to a folder that can be written",
        cause);
  }
}
