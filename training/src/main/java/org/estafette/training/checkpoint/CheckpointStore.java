package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.function.IORunnable;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.NoRoomException;
import org.estafette.cache.UserCache;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.platform.Folders;
import org.estafette.training.fault.CrashInjection;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A folder of checkpoints, each in its own folder {@code version-00000123/} with {@code
 * model.safetensors} (or several files and an index), {@code config.json}, {@code
 * state.safetensors}, further files, and {@code manifest.json}.
 *
 * <p>A checkpoint is written under a temporary name, the manifest last. Every file is forced to
 * disk, then the folder is renamed, and finally the store's folder is forced. A crash at any point
 * therefore leaves the existing checkpoints intact and the new one complete or absent. Corrupt
 * checkpoints are reported but never loaded or deleted; the newest intact one is never deleted
 * either. A checkpoint that contains NaN or infinity is refused before anything is written.
 *
 * <p>It keeps the newest checkpoints, some older ones, and those that it is told to spare. On a
 * full disk the machine's cache gives way to a new checkpoint first, then the older ones do.
 *
 * <p>Only one process should write to a store at a time, which {@link ServerGenerations} ensures.
 * If two do, each checkpoint comes entirely from one of them. Thread-safe.
 *
 * <p>Checkpoints record their generation and checksums, because the old and the new server may both
 * save one version. The older checkpoint is renamed to {@code superseded-version-…}. A server
 * starts only if its restored state matches the checksums, which it logs in {@code metrics.jsonl}.
 */
public final class CheckpointStore {
  private static final Pattern FOLDER = Pattern.compile("version-(\\d{8,18})");
  private static final String WRITING = ".writing-";
  private static final String REPLACED = ".replaced";
  private static final String DELETING = ".deleting-";
  private static final AtomicLong WRITTEN = new AtomicLong();

  /** The room to ask of the cache for the other files of a run, such as its metrics and report. */
  public static final long LEAST_SPARE_BYTES = 16_000_000;

  private static final long MOST_SPARE_BYTES = 1_000_000_000;

  private final Path folder;
  private final Supplier<Cache> cache;
  private volatile int keep;
  private volatile int keepOlder;
  private volatile Supplier<Map<String, Object>> described = Map::of;
  private volatile CheckpointStore givingWay = this;
  private volatile WriteGuard guard = WriteGuard.NONE;
  private volatile BooleanSupplier full = () -> false;
  private volatile Supplier<List<Long>> spared = List::of;
  private final DurableFiles disk;
  private final Set<Path> verified = new HashSet<>();

  /** Whether a checkpoint is there only because it was spared. */
  private boolean sparing;

  /** Opens or creates a store, which keeps the newest {@code keep} intact checkpoints. */
  public CheckpointStore(Path folder, int keep) throws IOException {
    this(folder, keep, null, UserCache::get);
  }

  CheckpointStore(Path folder, int keep, @Nullable CrashPoints points, Supplier<Cache> cache)
      throws IOException {
    keep(keep);
    Files.createDirectories(folder);
    this.folder = folder;
    this.cache = cache;
    this.disk = new DurableFiles(points == null ? this::beforeChange : points);
  }

  private void beforeChange(CrashPoints.Step step, Path location) throws IOException {
    String name = step.name().toLowerCase(Locale.ROOT).replace('_', '-');
    CrashInjection.reached(CrashInjection.CHECKPOINT + name);
    guard.before(name, location);
    if (step == CrashPoints.Step.WRITE && full.getAsBoolean()) {
      throw new FileSystemException(
          location.toString(), null, "No space left on device (injected fault)");
    }
  }

  /** Sets the check that must pass before each change on disk. */
  public void guard(WriteGuard guard) {
    this.guard = guard;
  }

  public Path folder() {
    return folder;
  }

  /** Makes writes fail while {@code full} returns true, as on a full disk; for fault injection. */
  public void diskFull(BooleanSupplier full) {
    this.full = full;
  }

  /** Changes how many intact checkpoints are kept, from the next write on. */
  public void keep(int newKeep) {
    Require.argument(newKeep >= 1, "keep=%s (expected >= 1)", newKeep);
    keep = newKeep;
  }

  /** Also keeps up to that many older ones, thinned out by age, from the next write on. */
  public void keepOlder(int count) {
    keepOlder = count;
  }

  /** Has the older checkpoints of another store give way to those of this one. */
  public void takeRoomFrom(CheckpointStore other) {
    givingWay = other;
  }

  /** Adds attributes to each checkpoint, as they are when it is written. */
  public void describe(Supplier<Map<String, Object>> attributes) {
    described = attributes;
  }

  /** Also keeps the newest checkpoint up to each of these versions, from the next write on. */
  public void spare(Supplier<List<Long>> versions) {
    spared = versions;
  }

  /** The newest intact checkpoint up to that version; null if there is none. */
  public synchronized @Nullable Path upTo(long version) throws IOException {
    for (Path location : list()) {
      if (version(location) <= version && (verified.contains(location) || verify(location).ok())) {
        return location;
      }
    }
    return null;
  }

  /**
   * As {@link #upTo}, but it checks only the manifest, and does not wait for a write. So it is
   * quick, however large the model is.
   */
  public @Nullable StoredCheckpoint peekUpTo(long version) throws IOException {
    for (Path location : list()) {
      try {
        if (version(location) <= version) {
          return new StoredCheckpoint(location, Verifier.readManifest(location));
        }
      } catch (IOException corruptOrDeleted) {
        // The one before it takes its place.
      }
    }
    return null;
  }

  /** The version of the oldest checkpoint above that one. */
  public synchronized OptionalLong versionAfter(long version) {
    return verified.stream().mapToLong(CheckpointStore::version).filter(v -> v > version).min();
  }

  /**
   * The result of {@link #latest}.
   *
   * @param checkpoint the newest intact one; null if there is none
   * @param corrupt reports on newer, corrupt ones, newest first
   */
  public record Search(@Nullable StoredCheckpoint checkpoint, List<Verification> corrupt) {
    public Search {
      corrupt = List.copyOf(corrupt);
    }
  }

  static String folderName(long version) {
    return Texts.format("version-%08d", version);
  }

  /** The folders of all checkpoints, intact or not, newest first. */
  public List<Path> list() throws IOException {
    return Folders.list(folder).stream()
        .filter(entry -> version(entry) >= 0 && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
        .sorted(Comparator.comparingLong(CheckpointStore::version).reversed())
        .toList();
  }

  /** Whether a folder is named after a version. */
  static boolean isVersion(Path location) {
    return location.getFileName() != null && version(location) >= 0;
  }

  private static long version(Path location) {
    Matcher m = FOLDER.matcher(location.getFileName().toString());
    if (!m.matches()) {
      return -1;
    }
    long version = Long.parseLong(m.group(1));
    return folderName(version).equals(m.group()) ? version : -1;
  }

  /** Checks every byte of a checkpoint against its manifest. */
  public static Verification verify(Path location) {
    return new Verifier(location.toAbsolutePath().normalize()).verify();
  }

  /** Finds the newest intact checkpoint, and reports on newer ones that are corrupt. */
  public synchronized Search latest() throws IOException {
    List<Verification> corrupt = new ArrayList<>();
    for (Path location : list()) {
      Verification verification = verify(location);
      if (verification.ok()) {
        verified.add(location);
        return new Search(new StoredCheckpoint(location, Verifier.readManifest(location)), corrupt);
      }
      verified.remove(location);
      corrupt.add(verification);
    }
    Path replaced = folder.resolve(REPLACED);
    return new Search(
        Files.isDirectory(replaced) && verify(replaced).ok() ? open(replaced) : null, corrupt);
  }

  /** Opens a checkpoint, or throws a {@link CheckpointException} that says where it is corrupt. */
  public static StoredCheckpoint open(Path location) throws IOException {
    Verification verification = verify(location);
    if (!verification.ok()) {
      throw new CheckpointException(verification.toString());
    }
    return new StoredCheckpoint(location, Verifier.readManifest(location));
  }

  /**
   * Writes a checkpoint, verifies it, and deletes those that are no longer kept.
   *
   * @return its folder
   * @throws CheckpointException if a tensor contains NaN or infinity, or an intact checkpoint of
   *     this version exists; nothing has changed then
   * @throws IOException if writing fails; existing checkpoints are unchanged
   */
  public synchronized Path write(Checkpoint checkpoint) throws IOException {
    deleteUnspared();
    Path target = publishWithRoom(checkpoint, false);
    deleteLeftovers();
    deleteSurplus(target, keep);
    return target;
  }

  /** Deletes the checkpoints that the last write has spared, and that are no longer needed. */
  public synchronized void deleteUnspared() throws IOException {
    if (sparing) {
      deleteSurplus(null, keep);
    }
  }

  /**
   * As {@link #write}, but then deletes all other intact checkpoints, whatever their versions. One
   * of the same version, which a resumed run may have reached before, is replaced.
   */
  public synchronized StoredCheckpoint replaceAll(Checkpoint checkpoint) throws IOException {
    Path target = publishWithRoom(checkpoint, true);
    deleteLeftovers();
    deleteSurplus(target, 0);
    return new StoredCheckpoint(target, Verifier.readManifest(target));
  }

  private Path publishWithRoom(Checkpoint checkpoint, boolean replacing) throws IOException {
    checkpoint.requireFinite();
    long bytes = Math.max(checkpoint.leastBytes(), newestBytes());
    givingWay.makeRoom(bytes);
    while (true) {
      try {
        return publish(checkpoint, replacing);
      } catch (IOException e) {
        // The size was an estimate, others write too, and a quota does not show in what is free.
        if (!NoRoomException.isFullDisk(String.valueOf(e.getMessage()))
            || full.getAsBoolean()
            || !(cache.get().giveWay(folder, bytes)
                || givingWay.deleteOne(givingWay == this && !replacing))) {
          throw e;
        }
      }
    }
  }

  /**
   * Has the cache, and then the older checkpoints, give way to that many bytes of the run's files.
   * Older checkpoints stay only while half of their size is free too, because the run also needs
   * room for its metrics and its data.
   */
  public synchronized void makeRoom(long bytes) throws IOException {
    if (cache.get().free(folder) < bytes) {
      deleteLeftovers();
    }
    long each = newestBytes();
    cache.get().leaveRoom(folder, bytes, Math.max(LEAST_SPARE_BYTES, spareBytes(each)));
    boolean deleted = true;
    while (deleted && cache.get().free(folder) - bytes < spareBytes(each)) {
      deleted = deleteOne(false);
    }
  }

  private long newestBytes() throws IOException {
    return list().stream().findFirst().map(CacheFiles::bytesBelow).orElse(0L);
  }

  private long spareBytes(long each) throws IOException {
    return Math.clamp((list().size() - keep) * each / 2, 0, MOST_SPARE_BYTES);
  }

  /**
   * Deletes the older checkpoint that is least missed, and says whether there was one.
   *
   * @param replaced whether that may be the one which the next checkpoint would replace anyway
   */
  private synchronized boolean deleteOne(boolean replaced) throws IOException {
    List<Path> intact = intact();
    int count = keep;
    List<Path> older = older(intact, null, count);
    if (older.isEmpty() && replaced && keep > 1) {
      count--;
      older = older(intact, null, count);
    }
    if (older.isEmpty()) {
      return false;
    }
    Path chosen = leastMissed(older, intact, count);
    tryToDelete(chosen, () -> delete(chosen));
    LoggerFactory.getLogger(CheckpointStore.class)
        .info("{} is deleted, because the disk is short of room", chosen);
    return !Files.exists(chosen, LinkOption.NOFOLLOW_LINKS);
  }

  private Path publish(Checkpoint checkpoint, boolean replacing) throws IOException {
    Path target = folder.resolve(folderName(checkpoint.version()));
    boolean taken = Files.exists(target, LinkOption.NOFOLLOW_LINKS);
    boolean intact = taken && verify(target).ok();
    if (intact && !replacing) {
      throw new CheckpointException(
          target + ": the checkpoint already exists (expected a new version)");
    }
    if (taken && !intact) {
      setAside(target, "corrupt-");
    }
    // Unique, so that two processes can write the same version without mixing their files.
    String unique = "." + ProcessHandle.current().pid() + "-" + WRITTEN.incrementAndGet();
    Path temporary = folder.resolve(WRITING + folderName(checkpoint.version()) + unique);
    try {
      disk.makeFolder(temporary);
      FolderWriter out = new FolderWriter(disk, temporary);
      checkpoint.writeTo(out);
      disk.write(temporary.resolve(Manifest.NAME), checkpoint.manifest(out, described.get()));
      disk.forceFolder(temporary);
      if (intact) {
        // Folders cannot be swapped atomically; under this name, the old one is still found.
        disk.deleteFolder(folder.resolve(REPLACED));
        disk.rename(target, folder.resolve(REPLACED));
      }
      disk.rename(temporary, target);
    } catch (IOException | RuntimeException e) {
      deletePartial(temporary, e);
      throw e;
    }
    disk.forceFolder(folder);
    // Older checkpoints are deleted only after the new one was verified.
    Verification verification = verify(target);
    if (!verification.ok()) {
      throw new CheckpointException(
          "the checkpoint was written but failed verification:\n" + verification);
    }
    verified.add(target);
    disk.deleteFolder(folder.resolve(REPLACED));
    return target;
  }

  /** Frees the space of the incomplete checkpoint: otherwise a full disk would stay full. */
  private void deletePartial(Path temporary, Exception cause) {
    try {
      disk.deleteFolder(temporary);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  /** Renames and keeps a checkpoint whose version a newer server has reached by other updates. */
  public synchronized void setAside(StoredCheckpoint superseded) throws IOException {
    verified.remove(superseded.folder());
    setAside(superseded.folder(), "superseded-");
  }

  /** Frees the name of a corrupt checkpoint but keeps its folder for analysis. */
  private void setAside(Path corrupt, String prefix) throws IOException {
    for (int i = 1; ; i++) {
      Path aside = folder.resolve(prefix + corrupt.getFileName() + "-" + i);
      if (!Files.exists(aside, LinkOption.NOFOLLOW_LINKS)) {
        disk.rename(corrupt, aside);
        disk.forceFolder(folder);
        return;
      }
    }
  }

  private void deleteLeftovers() throws IOException {
    try (DirectoryStream<Path> leftovers =
        Files.newDirectoryStream(folder, "{.writing-version-,.deleting-}*")) {
      for (Path leftover : leftovers) {
        tryToDelete(leftover, () -> deleteLeftover(leftover));
      }
    }
  }

  /** Keeps the newest {@code count} intact checkpoints, the spared ones, and some older ones. */
  private void deleteSurplus(@Nullable Path justWritten, int count) throws IOException {
    List<Path> intact = intact();
    List<Path> older = older(intact, justWritten, count);
    int spare = intact.size() - count - older.size();
    sparing = spare > 0;
    // A spared checkpoint takes the place of an older one.
    while (older.size() > Math.max(0, keepOlder - Math.max(0, spare))) {
      Path chosen = leastMissed(older, intact, count);
      older.remove(chosen);
      tryToDelete(chosen, () -> delete(chosen));
    }
  }

  /** Newest first. */
  private List<Path> intact() throws IOException {
    List<Path> intact = new ArrayList<>();
    for (Path location : list()) {
      if (verified.contains(location) || verify(location).ok()) {
        verified.add(location);
        intact.add(location);
      }
    }
    return intact;
  }

  /** Those that are neither among the newest {@code count} nor spared. */
  private List<Path> older(List<Path> intact, @Nullable Path justWritten, int count) {
    List<Path> older = new ArrayList<>(intact.stream().skip(count).toList());
    older.remove(justWritten);
    for (long version : spared.get()) {
      intact.stream().filter(each -> version(each) <= version).findFirst().ifPresent(older::remove);
    }
    return older;
  }

  private static Path leastMissed(List<Path> older, List<Path> intact, int count) {
    return older.get(
        Thinning.leastMissed(
            older.stream().map(CheckpointStore::version).toList(),
            version(intact.get(Math.max(0, count - 1))),
            version(intact.getFirst())));
  }

  private void deleteLeftover(Path leftover) throws IOException {
    String name = leftover.getFileName().toString();
    Path trash = name.startsWith(DELETING) ? leftover : folder.resolve(DELETING + name);
    if (!leftover.equals(trash)) {
      // Renamed first: a process that is still writing there could otherwise publish an incomplete
      // folder.
      disk.rename(leftover, trash);
    }
    disk.deleteFolder(trash);
  }

  /** It is renamed first, so that no incomplete one is ever visible. */
  private void delete(Path checkpoint) throws IOException {
    Path trash = folder.resolve(DELETING + checkpoint.getFileName());
    disk.deleteFolder(trash);
    disk.rename(checkpoint, trash);
    // Force the rename to disk first, or a crash could leave a checkpoint with missing files.
    disk.forceFolder(folder);
    verified.remove(checkpoint);
    disk.deleteFolder(trash);
  }

  /**
   * On Windows and NFS, a reader of an old checkpoint must not make the new one count as failed.
   */
  private static void tryToDelete(Path location, IORunnable deletion) throws IOException {
    try {
      deletion.run();
    } catch (FileSystemException e) {
      LoggerFactory.getLogger(CheckpointStore.class)
          .warn(
              "{} cannot be removed now; the next checkpoint tries again: {}",
              location,
              e.toString());
    }
  }
}
