package org.estafette.cache;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the unused entries that were used longest ago, and removes them. It looks at no more
 * entries than it needs. The caller holds the cache's lock.
 */
final class Eviction {
  private final Census census;
  private final Cache.Disk disk;
  private final Path place;
  private final Set<CacheEntry> skipped;
  private final Map<Path, Boolean> onDisk = new HashMap<>();
  private final List<Measured> chosen = new ArrayList<>();
  private @Nullable Set<String> mapped;
  private long freed;
  private long freedOnDisk;

  /**
   * @param place a folder on the disk that may be short of room
   * @param wanted entries that stay
   */
  Eviction(Census census, Cache.Disk disk, Path place, Set<CacheEntry> wanted) {
    this.census = census;
    this.disk = disk;
    this.place = place;
    this.skipped = new HashSet<>(wanted);
  }

  /** Chooses entries until they free that much of the bound and of the disk, or none are left. */
  void choose(long ofBound, long ofDisk) {
    if (freedOnDisk < ofDisk) {
      census.complete();
    }
    // While entries are missing, older ones than those known may be among them.
    long excess = census.isComplete() ? ofBound : 0;
    for (Measured known = census.after(null);
        known != null && (freed < excess || freedOnDisk < ofDisk);
        known = census.after(known)) {
      CacheEntry entry = known.entry();
      if (entry.kind() == CacheKind.CHECKS
          || skipped.contains(entry)
          || (freed >= excess && !isOnDisk(entry))) {
        continue;
      }
      Measured now = known.again();
      if (now.lastUsed() > known.lastUsed()) {
        census.put(now); // Its turn comes later.
        continue;
      }
      skipped.add(entry);
      if (!CacheFiles.isLink(entry.path()) && !now.isInUse(this::mapped)) {
        chosen.add(now);
        // The excess includes it with its known size, also if another process has removed it.
        freed += known.bytes();
        freedOnDisk += ofDisk > 0 && isOnDisk(entry) ? now.bytes() : 0;
      }
    }
  }

  private Set<String> mapped() {
    if (mapped == null) {
      mapped = Platform.current().files().mappedByJava();
    }
    return mapped;
  }

  /** Tokens lie beside the runs, and a folder of the cache may be a link or a mount point. */
  boolean isOnDisk(CacheEntry entry) {
    return onDisk.computeIfAbsent(
        entry.path().resolveSibling(""),
        other -> {
          try {
            return place.equals(other) || disk.store(place).equals(disk.store(other));
          } catch (IOException e) {
            return false; // Nothing is removed on a guess.
          }
        });
  }

  /** What the chosen entries take of the disk, if they were chosen for it. */
  long freedOnDisk() {
    return freedOnDisk;
  }

  /**
   * Removes the chosen entries, and returns their bytes.
   *
   * @param fetching whether fetched files that stay are an error, since they would pile up
   */
  long remove(boolean fetching, Consumer<Notice> notices) throws IOException {
    long removed = 0;
    for (Measured old : chosen) {
      try {
        old.delete();
        census.remove(old.entry());
        removed += old.bytes();
      } catch (IOException e) {
        if (fetching && old.entry().kind() == CacheKind.FETCHED) {
          throw e;
        }
        notices.accept(
            Notice.caution(
                "cannot remove " + old.entry().path() + " (" + UserCache.reason(e) + ")"));
      }
    }
    if (removed > 0) {
      notices.accept(
          Notice.of(
              Label.CACHE,
              "removed "
                  + Sizes.bytes(removed)
                  + " that no run uses, to make room; see `estafette cache`"));
    }
    return removed;
  }
}
