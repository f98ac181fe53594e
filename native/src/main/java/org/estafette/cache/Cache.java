package org.estafette.cache;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.ref.Cleaner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Flock;

/**
 * The entries of all kinds in one folder, which any number of processes may share. Whoever adds one
 * keeps them within a bound, by removing those that were used longest ago. What is in use stays,
 * even beyond the bound. Only files to fetch are refused there, since another machine chooses them.
 *
 * <p>In a shared cache, what another host has left unfinished is counted and cleaned only after a
 * day. Outside Linux, the cache knows only which fetched files a process of an earlier release
 * uses, and may remove its other entries.
 */
public final class Cache {
  /** Says how many bytes can still be written in a folder; 0 if the file system does not know. */
  @FunctionalInterface
  public interface Disk {
    /** Asks the file system. */
    Disk REAL = folder -> Files.getFileStore(folder).getUsableSpace();

    long free(Path folder) throws IOException;

    /** Something that is equal for folders on the same disk. */
    default Object store(Path folder) throws IOException {
      return Files.getFileStore(folder);
    }
  }

  /**
   * An entry that is going to be used, and written if need be.
   *
   * @param bytes its size when it is complete; 0 if that is unknown
   * @param about what it is, in a user's words; empty if its name tells
   */
  public record Claim(CacheEntry entry, long bytes, String about) {}

  /**
   * An entry as it was found.
   *
   * @param about may come from another machine
   */
  public record Listed(
      CacheEntry entry, String about, long bytes, Instant lastUsed, boolean inUse) {}

  /** Its thread starts only in processes that map an entry. */
  private static final class Mappings {
    static final Cleaner CLEANER = Cleaner.create();
  }

  /** Others usually hold the lock for much less. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private static final Set<Path> KEPT_ENGINES = ConcurrentHashMap.newKeySet();

  private final Path folder;
  private final OptionalLong bound;
  private final Disk disk;
  private final boolean dry;
  private final Inventory inventory;

  /**
   * @param bound in bytes; empty for that of the last run
   */
  public Cache(Path folder, OptionalLong bound, Disk disk) {
    this(folder, bound, disk, false);
  }

  /**
   * @param dry whether it removes nothing to make room, and does not store its bound
   */
  Cache(Path folder, OptionalLong bound, Disk disk, boolean dry) {
    this.dry = dry;
    this.folder = folder;
    this.bound = bound;
    this.disk = disk;
    this.inventory = new Inventory(folder);
  }

  /** It need not exist yet. */
  public Path folder() {
    return folder;
  }

  /** Where the entries of fetched files lie. */
  public Path fetched() {
    return folder.resolve(Inventory.FETCHED);
  }

  /** Where converted models lie. */
  public Path bases() {
    return folder.resolve(Inventory.BASES);
  }

  /** Where the environments of the PyTorch engine lie. */
  public Path engines() {
    return folder.resolve(Inventory.ENGINES);
  }

  /** Keeps a folder in {@link #engines} from being removed while this process runs. */
  public void keepEngine(Path engine) {
    try {
      if (KEPT_ENGINES.add(engine)) {
        keep(new CacheEntry(CacheKind.ENGINE, engine));
      }
    } catch (IOException e) {
      // What cannot be written cannot be removed either.
    }
  }

  /** In bytes; empty if neither this process nor an earlier one has had a run to say it. */
  public OptionalLong bound() {
    return bound.isPresent() ? bound : CacheFiles.readNumber(boundNote());
  }

  private Path boundNote() {
    return fetched().resolve("bound");
  }

  /** The lock that released nodes take too. */
  private Path lockFile() throws IOException {
    return Files.createDirectories(fetched()).resolve("lock");
  }

  private Flock lock(Consumer<Notice> notices) throws IOException {
    Path file = lockFile();
    Flock soon = CacheLock.tryFor(file, PATIENCE);
    return soon != null
        ? soon
        : CacheLock.await(
            file,
            () ->
                notices.accept(
                    Notice.of(
                        Label.CACHE, "waiting for another process, which has locked " + file)));
  }

  /**
   * Keeps an entry from being removed while this process runs. It soon does without the lock, so
   * that a process which was stopped with it does not hold up every start.
   */
  void keep(CacheEntry entry) throws IOException {
    try (Flock _ = CacheLock.tryFor(lockFile(), PATIENCE)) {
      var _ = entry.notes().use(0, "");
    }
  }

  /**
   * Makes room for entries, and keeps them from being removed.
   *
   * @param notices is told what was removed, and of a wait for another process
   * @return ends that
   * @throws NoRoomException if they do not fit
   */
  public Runnable reserve(List<Claim> claims, Consumer<Notice> notices) throws IOException {
    List<Runnable> uses = new ArrayList<>();
    Runnable release = () -> uses.forEach(Runnable::run);
    try (Flock _ = lock(notices)) {
      evict(toRemove(claims), fetches(claims), notices);
      for (Claim claim : claims) {
        uses.add(claim.entry().notes().use(claim.bytes(), claim.about()));
        if (claim.entry().kind() == CacheKind.TOKENS) {
          inventory.addTokenFolder(claim.entry().path().resolveSibling(""));
        }
      }
      if (!dry && bound.isPresent() && !bound.equals(CacheFiles.readNumber(boundNote()))) {
        CacheFiles.write(boundNote(), part -> Files.writeString(part, "" + bound.getAsLong()));
      }
      return release;
    } catch (IOException e) {
      release.run();
      throw e;
    }
  }

  /** An arena for the mappings of an entry, whose use ends when nothing refers to them. */
  public static Arena arenaUntil(Runnable release) {
    Arena arena = Arena.ofAuto();
    Mappings.CLEANER.register(arena.scope(), release);
    return arena;
  }

  /** Refuses what {@link #reserve} would refuse, but removes nothing. */
  public void checkRoom(List<Claim> claims, Consumer<Notice> notices) throws IOException {
    try (Flock _ = lock(notices)) {
      toRemove(claims);
    }
  }

  /** Goes back within the bound, after something was added whose size was not known before. */
  public void trim(Consumer<Notice> notices) throws IOException {
    try (Flock _ = lock(notices)) {
      List<Listed> all = inventory.entries(false);
      long total = all.stream().mapToLong(Listed::bytes).sum();
      evict(oldest(all, total - bound().orElse(Long.MAX_VALUE), 0, _ -> false), false, notices);
      inventory.pruneTokenFolders();
    }
  }

  private static boolean fetches(List<Claim> claims) {
    return claims.stream().anyMatch(claim -> claim.entry().kind() == CacheKind.FETCHED);
  }

  private List<Listed> toRemove(List<Claim> claims) throws IOException {
    Map<CacheEntry, Long> wanted = new LinkedHashMap<>();
    claims.forEach(claim -> wanted.put(claim.entry(), claim.bytes()));
    long needed = 0;
    long toWrite = 0;
    for (Map.Entry<CacheEntry, Long> own : wanted.entrySet()) {
      needed += own.getValue();
      toWrite += Math.max(0, own.getValue() - own.getKey().writtenBytes());
    }
    if (toWrite == 0) {
      return List.of();
    }
    Path place = Files.createDirectories(claims.getFirst().entry().path().resolveSibling(""));
    Predicate<Listed> isOnDisk = onDiskOf(place);
    long toWriteOnDisk = toWrite;
    long total = 0;
    long fetchedByOthers = 0;
    long idleOnDisk = 0;
    List<Listed> others = new ArrayList<>();
    for (Listed other : inventory.entries(fetches(claims))) {
      CacheEntry entry = other.entry();
      total += other.bytes();
      if (wanted.containsKey(entry)) {
        continue;
      }
      others.add(other);
      if (other.inUse()) {
        long coming = Math.max(0, entry.notes().plannedBytes() - entry.writtenBytes());
        toWrite += coming;
        toWriteOnDisk += isOnDisk.test(other) ? coming : 0;
        fetchedByOthers += entry.kind() == CacheKind.FETCHED ? other.bytes() + coming : 0;
      } else if (canMakeRoom(other) && isOnDisk.test(other)) {
        idleOnDisk += other.bytes();
      }
    }
    long limit = bound().orElse(Long.MAX_VALUE);
    if (fetches(claims) && needed + fetchedByOthers > limit) {
      throw new NoRoomException.BeyondBound(needed, fetchedByOthers);
    }
    long free = disk.free(place);
    if (free > 0 && toWriteOnDisk > free + idleOnDisk) {
      throw new NoRoomException.BeyondDisk(toWriteOnDisk, free + idleOnDisk);
    }
    return oldest(others, total + toWrite - limit, free > 0 ? toWriteOnDisk - free : 0, isOnDisk);
  }

  private boolean canMakeRoom(Listed listed) {
    return !dry && !listed.inUse() && listed.entry().kind() != CacheKind.CHECKS;
  }

  /** Tokens lie beside the runs, and a folder of the cache may be a link or a mount point. */
  private Predicate<Listed> onDiskOf(Path place) {
    Map<Path, Boolean> known = new HashMap<>();
    return listed ->
        known.computeIfAbsent(
            listed.entry().path().resolveSibling(""), other -> shareDisk(place, other));
  }

  private boolean shareDisk(Path one, Path other) {
    try {
      return one.equals(other) || disk.store(one).equals(disk.store(other));
    } catch (IOException e) {
      return false; // Nothing is removed on a guess.
    }
  }

  /** The first entries that together free enough of the bound and of the disk. */
  private List<Listed> oldest(
      List<Listed> all, long ofBound, long ofDisk, Predicate<Listed> isOnDisk) {
    List<Listed> chosen = new ArrayList<>();
    long freed = 0;
    long freedOnDisk = 0;
    for (Listed old : all) {
      if (canMakeRoom(old) && (freed < ofBound || (freedOnDisk < ofDisk && isOnDisk.test(old)))) {
        chosen.add(old);
        freed += old.bytes();
        freedOnDisk += isOnDisk.test(old) ? old.bytes() : 0;
      }
    }
    return chosen;
  }

  /**
   * @param fetching whether fetched files that stay are an error, since they would pile up
   */
  private static void evict(List<Listed> chosen, boolean fetching, Consumer<Notice> notices)
      throws IOException {
    long freed = 0;
    for (Listed old : chosen) {
      try {
        old.entry().delete();
        freed += old.bytes();
      } catch (IOException e) {
        if (fetching && old.entry().kind() == CacheKind.FETCHED) {
          throw e;
        }
        notices.accept(
            Notice.caution(
                "cannot remove " + old.entry().path() + " (" + UserCache.reason(e) + ")"));
      }
    }
    if (freed > 0) {
      notices.accept(
          Notice.of(
              Label.CACHE,
              "removed "
                  + Sizes.bytes(freed)
                  + " that no run uses, to make room; see `estafette cache`"));
    }
  }

  /** The entries, with those first that were used longest ago. It writes nothing. */
  public List<Listed> list() {
    List<Listed> all = new ArrayList<>(inventory.entries(false));
    all.addAll(inventory.engines());
    all.sort(Comparator.comparing(Listed::lastUsed));
    return all;
  }

  /** The folders in it that are links. Their entries are not listed, and so not cleaned. */
  public List<Path> links() {
    return inventory.links();
  }

  /**
   * What became of an entry that was to be removed.
   *
   * @param failure why it is still there although it is not in use; otherwise empty
   */
  public record Cleaned(Listed listed, String failure) {
    /** Whether it is gone. */
    public boolean removed() {
      return !listed.inUse() && failure.isEmpty();
    }
  }

  /** Removes the chosen entries, unless they are in use. */
  public List<Cleaned> clean(Predicate<CacheEntry> chosen, Consumer<Notice> notices)
      throws IOException {
    List<Cleaned> results = new ArrayList<>();
    if (list().isEmpty()) {
      return results; // The lock would make a folder that is not there.
    }
    try (Flock _ = lock(notices)) {
      for (Listed listed : list()) {
        if (chosen.test(listed.entry())) {
          results.add(new Cleaned(listed, listed.inUse() ? "" : remove(listed.entry())));
        }
      }
      inventory.pruneTokenFolders();
    }
    return results;
  }

  private static String remove(CacheEntry entry) {
    try {
      entry.delete();
      return entry.exists() ? "a program has it open" : "";
    } catch (IOException e) {
      return UserCache.reason(e);
    }
  }
}
