package org.estafette.cache;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.cache.Inventory.Found;
import org.jspecify.annotations.Nullable;

/**
 * What this process knows of the entries of a cache, so that adding one costs the same however many
 * there are. Tokens are measured once. What other processes add or remove shows when the names are
 * read again, which is done the less often the more there are. Nothing is stored, so other
 * installations may share the cache. Its users synchronize on it.
 */
final class Census {
  private static final Map<Path, Census> OF_FOLDER = new ConcurrentHashMap<>();

  /** The names that an update reads on average. */
  private static final int NAMES_PER_UPDATE = 32;

  /** If there are more new entries than this, another thread measures them. */
  private static final int MEASURED_AT_ONCE = 256;

  private static final Duration OUTDATED = Duration.ofMinutes(1);

  private final Inventory inventory;
  private final Map<CacheEntry, Measured> entries = new HashMap<>();
  private final NavigableSet<Measured> byAge = new TreeSet<>(Measured.OLDEST_FIRST);
  private final Map<Path, Long> bytesByFolder = new HashMap<>();

  /** The entries whose size may change, which each update measures again. */
  private final Set<CacheEntry> growing = new HashSet<>();

  /** The names of tokens when they were last measured. */
  private Set<Found> seen = Set.of();

  private long bytes;
  private long updatesLeft;
  private long readAt;
  private @Nullable CompletableFuture<List<Measured>> measuring;

  private Census(Path folder) {
    this.inventory = new Inventory(folder);
  }

  static Census of(Path folder) {
    return OF_FOLDER.computeIfAbsent(folder, Census::new);
  }

  void outdate() {
    updatesLeft = 0;
  }

  /**
   * Catches up with the disk. Many new tokens are measured by another thread, and are missing until
   * then.
   *
   * @param fetching as for {@link Inventory#entries}
   * @param afterwards is called by that thread once they are no longer missing
   */
  void update(boolean fetching, Runnable afterwards) {
    if (measuring != null && measuring.isDone()) {
      complete();
    }
    if (updatesLeft-- <= 0 || System.nanoTime() - readAt > OUTDATED.toNanos()) {
      readNames(fetching, afterwards);
    }
    for (CacheEntry entry : List.copyOf(growing)) {
      Measured known = entries.get(entry);
      Measured now = known == null ? Measured.of(entry, List.of()) : known.again();
      if (now.isMade() || !entry.notes().hasUsers()) {
        growing.remove(entry);
      }
      put(now);
    }
  }

  private void readNames(boolean fetching, Runnable afterwards) {
    List<Found> all = inventory.entries(fetching);
    Set<CacheEntry> gone = new HashSet<>(entries.keySet());
    Set<Found> tokens = new HashSet<>();
    List<Found> changed = new ArrayList<>();
    long names = all.size();
    for (Found found : all) {
      if (found.entry().kind() != CacheKind.TOKENS) {
        for (Measured measured : found.measure().toList()) {
          gone.remove(found.entry());
          add(measured);
          names += measured.content().size();
        }
      } else {
        gone.remove(found.entry());
        tokens.add(found);
        if (!seen.contains(found) || (measuring == null && !entries.containsKey(found.entry()))) {
          changed.add(found);
        }
      }
    }
    gone.forEach(this::remove);
    seen = tokens;
    if (changed.size() > MEASURED_AT_ONCE && measuring == null) {
      CompletableFuture<List<Measured>> result = new CompletableFuture<>();
      measuring = result;
      Thread.ofPlatform()
          .name("estafette-cache-census")
          .daemon()
          .start(() -> {
            result.completeAsync(() -> measure(changed), Runnable::run);
            afterwards.run();
          });
    } else {
      measure(changed).forEach(this::add);
    }
    // The fetched files behind a link count only for a node that fetches.
    updatesLeft = fetching ? 0 : names / NAMES_PER_UPDATE;
    readAt = System.nanoTime();
  }

  private static List<Measured> measure(List<Found> found) {
    return found.stream().flatMap(Found::measure).toList();
  }

  boolean isComplete() {
    return measuring == null;
  }

  void complete() {
    CompletableFuture<List<Measured>> result = measuring;
    measuring = null;
    if (result != null) {
      result.join().stream().filter(m -> !entries.containsKey(m.entry())).forEach(this::add);
    }
  }

  private void add(Measured measured) {
    put(measured);
    if (!measured.isMade() && measured.entry().notes().hasUsers()) {
      growing.add(measured.entry());
    }
  }

  /** This process uses the entry, and may write it. */
  void claimed(CacheEntry entry) {
    growing.add(entry);
  }

  void put(Measured measured) {
    Measured former = entries.put(measured.entry(), measured);
    if (former != null) {
      uncount(former);
    }
    byAge.add(measured);
    count(measured, measured.bytes());
  }

  void remove(CacheEntry entry) {
    Measured former = entries.remove(entry);
    if (former != null) {
      uncount(former);
    }
    growing.remove(entry);
  }

  private void uncount(Measured former) {
    byAge.remove(former);
    count(former, -former.bytes());
  }

  private void count(Measured measured, long more) {
    bytes += more;
    bytesByFolder.merge(measured.entry().path().resolveSibling(""), more, Long::sum);
  }

  long bytes() {
    return bytes;
  }

  /** The bytes of the entries in one folder. */
  long bytesIn(Path folder) {
    return bytesByFolder.getOrDefault(folder, 0L);
  }

  @Nullable Measured get(CacheEntry entry) {
    return entries.get(entry);
  }

  /** The entries that are in use and may not be complete. */
  List<Measured> growing() {
    return growing.stream().filter(entries::containsKey).map(entries::get).toList();
  }

  /** The entry that was used next after that one, or first of all for null; null at the end. */
  @Nullable Measured after(@Nullable Measured older) {
    return older != null ? byAge.higher(older) : byAge.isEmpty() ? null : byAge.first();
  }
}
