package org.estafette.cache;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.ref.Cleaner;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Flock;
import org.estafette.platform.OwnerOnly;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * The entries of all kinds in one folder, which any number of processes may share. Whoever adds one
 * keeps them within a bound, by removing those that were used longest ago. What is in use stays,
 * even beyond the bound. Only files to fetch are refused there, since another machine chooses them.
 * With many entries, processes notice each other's late, and may together exceed it by a few
 * percent.
 *
 * <p>In a shared cache, what another host has left unfinished is counted and cleaned only after a
 * day. Outside Linux, the cache may remove an entry that a process has mapped without a note.
 */
public final class Cache {
  private static final OwnerOnly OWNER_ONLY = Platform.current().ownerOnly();

  /** The folders that hold a user's data or models, their names, or their digests. */
  private static final List<String> WITH_DATA =
      List.of(Inventory.FETCHED, Inventory.BASES, Inventory.TOKEN_FOLDERS, "blocks", "digests");

  /** Says how many bytes can still be written in a folder; 0 if the file system does not know. */
  @FunctionalInterface
  public interface Disk {
    /** Asks the file system. */
    Disk REAL =
        folder -> {
          FileStore store = Files.getFileStore(folder);
          long usable = store.getUsableSpace();
          // A full disk must not pass for one that does not know.
          return usable == 0 && store.getTotalSpace() > 0 ? 1 : usable;
        };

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
  public record Claim(CacheEntry entry, long bytes, String about) {
    /** What a block of a streamed corpus is about. */
    public static final String BLOCK = "a block of a corpus";
  }

  /**
   * An entry as it was found.
   *
   * @param about may come from another machine
   */
  public record Listed(
      CacheEntry entry, String about, long bytes, Instant lastUsed, boolean inUse) {}

  /** A holder class, so that the cleaner's thread starts only in processes that map an entry. */
  private static final class Mappings {
    static final Cleaner CLEANER = Cleaner.create();
  }

  /**
   * How long to wait silently for the cache's lock; other processes usually hold it much more
   * briefly.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Tokens leave a quarter of their room to the files of runs, and at most this. */
  private static final long SPARE_BYTES = 1_000_000_000;

  private static final Set<Path> KEPT_ENGINES = ConcurrentHashMap.newKeySet();

  private final Path folder;
  private final OptionalLong bound;
  private final Disk disk;
  private final boolean dry;
  private final Inventory inventory;
  private final Census census;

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
    this.census = Census.of(folder);
  }

  /** The cache's folder, which need not exist yet. */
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

  /** The bound in bytes; empty if no run has set one, in this process or in an earlier one. */
  public OptionalLong bound() {
    return bound.isPresent() ? bound : CacheFiles.readNumber(boundNote());
  }

  private Path boundNote() {
    return fetched().resolve("bound");
  }

  /** Every installation that shares the cache takes this lock, so its name is fixed. */
  private Path lockFile() throws IOException {
    return OWNER_ONLY.createFolders(fetched()).resolve("lock");
  }

  /**
   * Closes what an earlier release, or the user, has created open to others. A folder that the user
   * has named may have other uses, so of such a folder only the parts with data are closed.
   */
  void keepPrivate() {
    if (CacheFiles.name(folder).equals("estafette") && hasNoOtherUses()) {
      OWNER_ONLY.close(folder);
    }
    WITH_DATA.forEach(name -> OWNER_ONLY.close(folder.resolve(name)));
  }

  private boolean hasNoOtherUses() {
    try {
      return !OWNER_ONLY.hasOtherUses(folder);
    } catch (IOException e) {
      return false; // It does not exist yet.
    }
  }

  private Flock lock(Consumer<Notice> notices) throws IOException {
    Path file = lockFile();
    Flock soon = CacheLock.tryFor(file, PATIENCE);
    String waiting = "waiting for another process, which has locked " + file;
    return soon != null
        ? soon
        : CacheLock.await(file, () -> notices.accept(Notice.of(Label.CACHE, waiting)));
  }

  /**
   * Keeps an entry from being removed while this process runs. After a short wait it goes on
   * without the lock, so that a suspended process that holds the lock does not block every start.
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
    keepPrivate();
    try (Flock _ = lock(notices)) {
      synchronized (census) {
        Eviction eviction = toRemove(claims);
        if (eviction != null) {
          eviction.remove(fetches(claims), notices);
        }
        for (Claim claim : claims) {
          CacheEntry entry = claim.entry();
          uses.add(entry.notes().use(claim.bytes(), claim.about()));
          if (entry.kind() == CacheKind.TOKENS
              && inventory.addTokenFolder(entry.path().resolveSibling(""))) {
            census.outdate();
          }
          census.claimed(asListed(entry));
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
      synchronized (census) {
        var _ = toRemove(claims);
      }
    }
  }

  /** Goes back within the bound, after something was added whose size was not known before. */
  public void trim(Consumer<Notice> notices) throws IOException {
    trim(null, notices);
  }

  /**
   * The same, and it leaves some of the disk to the files of runs, which cannot be made again.
   *
   * @param tokens the folder to which tokens were added; null to go by the bound alone
   */
  public void trim(@Nullable Path tokens, Consumer<Notice> notices) throws IOException {
    try (Flock _ = lock(notices)) {
      synchronized (census) {
        census.update(false, this::trimQuietly);
        Path place = tokens == null ? folder : tokens.toRealPath();
        long free = tokens == null ? Long.MAX_VALUE : free(place);
        long spare = Math.min(SPARE_BYTES, free / 4 + census.bytesIn(place) / 4);
        Eviction eviction = new Eviction(census, disk, place, Set.of());
        if (!dry) {
          eviction.choose(census.bytes() - bound().orElse(Long.MAX_VALUE), spare - free);
        }
        eviction.remove(false, notices);
        if (tokens == null) {
          inventory.pruneTokenFolders();
        }
      }
    }
  }

  /** Repeats the trimming that was skipped while the entries were being measured. */
  private void trimQuietly() {
    try {
      if (Files.isDirectory(folder)) {
        trim(_ -> {});
      }
    } catch (IOException e) {
      // The next entry that is added tries again, and tells the user.
    }
  }

  /**
   * Removes unused entries until a folder's disk has room for files that are no part of the cache.
   *
   * @param place need not exist yet
   * @param needed the bytes that are about to be written
   * @param spare more bytes that are to stay free, for which it gives up half of its room at most
   */
  public void leaveRoom(Path place, long needed, long spare) {
    Path existing = place.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    try {
      long left = free(existing) - needed;
      if (left < spare) {
        var _ = giveWay(existing, own -> Math.clamp((left + own) / 2, 0, spare) - left);
      }
    } catch (IOException e) {
      // The files may fit anyway, and their writer tells the user if they do not.
    }
  }

  /**
   * Removes that many bytes of unused entries from a folder's disk, whatever is said to be free
   * there, as under a quota. It returns whether there were any.
   */
  public boolean giveWay(Path place, long bytes) {
    try {
      return giveWay(place, _ -> bytes);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * @param toRemove the bytes to remove, for those of all entries
   */
  private boolean giveWay(Path place, LongUnaryOperator toRemove) throws IOException {
    if (dry || !Files.isDirectory(folder)) {
      return false;
    }
    // A process that was stopped with the lock must not hold up a checkpoint for ever.
    try (Flock lock = CacheLock.tryFor(lockFile(), PATIENCE.multipliedBy(30))) {
      if (lock == null) {
        return false;
      }
      synchronized (census) {
        census.outdate();
        census.update(false, this::trimQuietly);
        census.complete();
        Eviction eviction = new Eviction(census, disk, place, Set.of());
        eviction.choose(0, toRemove.applyAsLong(census.bytes()));
        return eviction.remove(false, _ -> {}) > 0;
      }
    }
  }

  /** The bytes that can still be written in a folder; the largest number if that is unknown. */
  public long free(Path place) {
    try {
      long free = disk.free(place);
      return free > 0 ? free : Long.MAX_VALUE;
    } catch (IOException e) {
      return Long.MAX_VALUE;
    }
  }

  private static boolean fetches(List<Claim> claims) {
    return claims.stream().anyMatch(claim -> claim.entry().kind() == CacheKind.FETCHED);
  }

  /** The inventory knows a folder of tokens by its real path. */
  private static CacheEntry asListed(CacheEntry entry) throws IOException {
    Path tokens = entry.path().resolveSibling("");
    return entry.kind() == CacheKind.TOKENS && Files.isDirectory(tokens)
        ? new CacheEntry(entry.kind(), tokens.toRealPath().resolve(entry.name()))
        : entry;
  }

  /** The entries to remove for these claims; null if nothing is going to be written. */
  private @Nullable Eviction toRemove(List<Claim> claims) throws IOException {
    Map<CacheEntry, Long> wanted = new LinkedHashMap<>();
    for (Claim claim : claims) {
      wanted.put(asListed(claim.entry()), claim.bytes());
    }
    if (wanted.entrySet().stream().allMatch(own -> own.getValue() <= own.getKey().writtenBytes())) {
      return null;
    }
    Path place = OWNER_ONLY.createFolders(claims.getFirst().entry().path().resolveSibling(""));
    if (claims.getFirst().entry().kind() == CacheKind.TOKENS) {
      try {
        return toRemove(wanted, place, false);
      } catch (NoRoomException.BeyondDisk e) {
        // Other processes may have added something that can go.
      }
    }
    census.outdate();
    return toRemove(wanted, place, fetches(claims));
  }

  private Eviction toRemove(Map<CacheEntry, Long> wanted, Path place, boolean fetching)
      throws IOException {
    census.update(fetching, this::trimQuietly);
    Eviction eviction = new Eviction(census, disk, place, wanted.keySet());
    long needed = 0;
    long toWrite = 0;
    for (Map.Entry<CacheEntry, Long> own : wanted.entrySet()) {
      needed += own.getValue();
      toWrite += Math.max(0, own.getValue() - written(own.getKey()));
    }
    long toWriteOnDisk = toWrite;
    long fetchedByOthers = 0;
    for (Measured other : census.growing()) {
      CacheEntry entry = other.entry();
      if (!wanted.containsKey(entry)) {
        long coming = Math.max(0, entry.notes().plannedBytes() - written(entry));
        toWrite += coming;
        toWriteOnDisk += coming > 0 && eviction.isOnDisk(entry) ? coming : 0;
        fetchedByOthers += entry.kind() == CacheKind.FETCHED ? other.bytes() + coming : 0;
      }
    }
    long limit = bound().orElse(Long.MAX_VALUE);
    if (fetching && needed + fetchedByOthers > limit) {
      throw new NoRoomException.BeyondBound(needed, fetchedByOthers);
    }
    long free = free(place);
    if (!dry) {
      eviction.choose(census.bytes() + toWrite - limit, toWriteOnDisk - free);
    }
    if (toWriteOnDisk - free > eviction.freedOnDisk()) {
      throw new NoRoomException.BeyondDisk(toWriteOnDisk, free + eviction.freedOnDisk());
    }
    return eviction;
  }

  /** With the parts that are known. */
  private long written(CacheEntry entry) {
    Measured known = census.get(entry);
    return known == null || entry.kind() == CacheKind.FETCHED
        ? entry.writtenBytes()
        : known.bytes();
  }

  /** The entries, with those first that were used longest ago. It writes nothing. */
  public List<Listed> list() {
    return List.copyOf(listed().values());
  }

  private Map<Measured, Listed> listed() {
    Set<String> mapped = Platform.current().files().mappedByJava();
    Map<Measured, Listed> all = new TreeMap<>(Measured.OLDEST_FIRST);
    Stream.concat(inventory.entries(false).stream(), inventory.engines().stream())
        .flatMap(Inventory.Found::measure)
        .forEach(m -> all.put(m, m.listed(mapped)));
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
      listed()
          .forEach((measured, listed) -> {
            if (chosen.test(listed.entry())) {
              results.add(new Cleaned(listed, listed.inUse() ? "" : remove(measured)));
            }
          });
      synchronized (census) {
        census.outdate();
      }
      inventory.pruneTokenFolders();
    }
    return results;
  }

  private static String remove(Measured entry) {
    try {
      entry.delete();
      return entry.again().exists() ? "a program has it open" : "";
    } catch (IOException e) {
      return UserCache.reason(e);
    }
  }
}
