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
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.actor.checkpoint.CheckpointException;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.memory.TensorSpec;
import org.estafette.training.checkpoint.Checkpoint.NamedVector;
import org.estafette.training.checkpoint.Manifest.FileEntry;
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

  private final Path folder;
  private volatile int keep;
  private volatile WriteGuard guard = WriteGuard.NONE;
  private volatile BooleanSupplier full = () -> false;
  private volatile Supplier<List<Long>> spared = List::of;
  private final DurableFiles disk;
  private final Set<Path> verified = new HashSet<>();

  /**
   * Opens a store and creates its folder if necessary.
   *
   * @param folder of the checkpoints
   * @param keep number of intact checkpoints to keep; older ones are deleted after a new one is
   *     written
   */
  public CheckpointStore(Path folder, int keep) throws IOException {
    this(folder, keep, null);
  }

  CheckpointStore(Path folder, int keep, @Nullable CrashPoints points) throws IOException {
    checkKeep(keep);
    Files.createDirectories(folder);
    this.folder = folder;
    this.keep = keep;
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

  /** The folder that holds all checkpoints. */
  public Path folder() {
    return folder;
  }

  private static void checkKeep(int keep) {
    if (keep < 1) {
      throw new IllegalArgumentException("keep=" + keep + " (expected >= 1)");
    }
  }

  /** Makes writes fail while {@code full} returns true, as on a full disk; for fault injection. */
  public void diskFull(BooleanSupplier full) {
    this.full = full;
  }

  /** Changes how many intact checkpoints are kept, from the next write on. */
  public void keep(int newKeep) {
    checkKeep(newKeep);
    keep = newKeep;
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
   * The result of {@link #latest}.
   *
   * @param checkpoint the newest intact one; null if there is none
   * @param corrupt reports on newer, corrupt ones, newest first
   */
  public record Search(@Nullable StoredCheckpoint checkpoint, List<Verification> corrupt) {
    /** Copies the list. */
    public Search {
      corrupt = List.copyOf(corrupt);
    }
  }

  static String folderName(long version) {
    return String.format(Locale.ROOT, "version-%08d", version);
  }

  /** The folders of all checkpoints, intact or not, newest first. */
  public List<Path> list() throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, "version-*")) {
      for (Path entry : entries) {
        if (version(entry) >= 0 && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          found.add(entry);
        }
      }
    }
    found.sort(Comparator.comparingLong(CheckpointStore::version).reversed());
    return found;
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

  /**
   * Opens one checkpoint.
   *
   * @throws CheckpointException if it is corrupt; the message says where
   */
  public static StoredCheckpoint open(Path location) throws IOException {
    Verification verification = verify(location);
    if (!verification.ok()) {
      throw new CheckpointException(verification.toString());
    }
    return new StoredCheckpoint(location, Verifier.readManifest(location));
  }

  /**
   * Writes a checkpoint, verifies it, and deletes all but the newest {@code keep}.
   *
   * @return its folder
   * @throws CheckpointException if a tensor contains NaN or infinity, or an intact checkpoint of
   *     this version exists; nothing has changed then
   * @throws IOException if writing fails; existing checkpoints are unchanged
   */
  public synchronized Path write(Checkpoint checkpoint) throws IOException {
    Path target = publish(checkpoint, false);
    deleteOld(target, keep);
    return target;
  }

  /**
   * As {@link #write}, but then deletes all other intact checkpoints, whatever their versions. One
   * of the same version, which a resumed run may have reached before, is replaced.
   */
  public synchronized StoredCheckpoint replaceAll(Checkpoint checkpoint) throws IOException {
    Path target = publish(checkpoint, true);
    deleteOld(target, 0);
    return new StoredCheckpoint(target, Verifier.readManifest(target));
  }

  private Path publish(Checkpoint checkpoint, boolean replacing) throws IOException {
    requireFinite(checkpoint);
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
    Path temporary = folder.resolve(WRITING + folderName(checkpoint.version()) + uniqueSuffix());
    try {
      disk.makeFolder(temporary);
      List<FileEntry> files = writeFiles(temporary, checkpoint);
      byte[] manifest =
          Manifest.encode(checkpoint.run(), checkpoint.version(), files, checkpoint.attributes());
      disk.write(temporary.resolve(Manifest.NAME), manifest);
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

  private static String uniqueSuffix() {
    return "." + ProcessHandle.current().pid() + "-" + WRITTEN.incrementAndGet();
  }

  /** Frees the space of the incomplete checkpoint: otherwise a full disk would stay full. */
  private void deletePartial(Path temporary, Exception cause) {
    try {
      disk.deleteFolder(temporary);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  private List<FileEntry> writeFiles(Path into, Checkpoint checkpoint) throws IOException {
    FolderWriter out = new FolderWriter(disk, into);
    NamedVector model = checkpoint.model();
    ScriptWeights script = checkpoint.scriptWeights();
    if (model == null) {
      Checkpoint.Paths paths = Objects.requireNonNull(checkpoint.paths());
      ModuleFiles.write(checkpoint, paths.modules(), paths.router(), out);
    } else if (script != null) {
      script.write(model, out);
    } else {
      new WeightWriter(
              SafetensorsWriter.ofVector(model.vector()), WeightWriter.DEFAULT_MAX_FILE_BYTES)
          .write(
              checkpoint.modelFile(), model.layout(), model.vector(), checkpoint.modelNames(), out);
    }
    SafetensorsWriter state = new SafetensorsWriter();
    for (NamedVector v : checkpoint.vectors()) {
      state.add(v.layout(), v.vector(), Checkpoint.stateNames(v.name()));
    }
    if (!state.isEmpty()) {
      out.tensors(Checkpoint.STATE, state);
    }
    Map<String, Object> config = checkpoint.modelConfig();
    if (config != null) {
      out.json(Checkpoint.CONFIG, config);
    }
    out.files(checkpoint.files());
    return out.entries();
  }

  private static void requireFinite(Checkpoint checkpoint) throws CheckpointException {
    NamedVector model = checkpoint.model();
    if (model != null) { // Modules are checked as they are written.
      requireFinite(checkpoint, model);
    }
    for (NamedVector vector : checkpoint.vectors()) {
      requireFinite(checkpoint, vector);
    }
  }

  static void requireFinite(Checkpoint checkpoint, NamedVector v) throws CheckpointException {
    if (v.vector().isFinite()) {
      return;
    }
    for (TensorSpec spec : v.layout().tensors()) {
      for (long i = spec.offset(); i < spec.offset() + spec.size(); i++) {
        if (!Double.isFinite(v.vector().get(i))) {
          throw new CheckpointException(
              String.format(
                  Locale.ROOT,
                  "version %d of run %s: %s, tensor %s: element %d is %s"
                      + " (expected finite numbers; the checkpoint is not written)",
                  checkpoint.version(),
                  checkpoint.run(),
                  v.name(),
                  spec.name(),
                  i - spec.offset(),
                  v.vector().get(i)));
        }
      }
    }
  }

  /**
   * Renames and keeps a checkpoint whose version a newer server has reached with different updates.
   */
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

  /**
   * Keeps the newest {@code count} intact checkpoints. The others are renamed first, so that no
   * incomplete one is ever visible.
   */
  private void deleteOld(Path justWritten, int count) throws IOException {
    try (DirectoryStream<Path> leftovers =
        Files.newDirectoryStream(folder, "{.writing-version-,.deleting-}*")) {
      for (Path leftover : leftovers) {
        tryToDelete(leftover, () -> deleteLeftover(leftover));
      }
    }
    Set<@Nullable Path> needed = new HashSet<>();
    for (long version : spared.get()) {
      needed.add(upTo(version));
    }
    int kept = 0;
    for (Path location : list()) {
      if (!verified.contains(location)) {
        if (!verify(location).ok()) {
          continue;
        }
        verified.add(location);
      }
      if (kept < count || location.equals(justWritten) || needed.contains(location)) {
        kept++;
        continue;
      }
      tryToDelete(location, () -> delete(location));
    }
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

  private void delete(Path checkpoint) throws IOException {
    Path trash = folder.resolve(DELETING + checkpoint.getFileName());
    disk.deleteFolder(trash);
    disk.rename(checkpoint, trash);
    // Force the rename to disk first, or a crash could leave a checkpoint with missing files.
    disk.forceFolder(folder);
    verified.remove(checkpoint);
    disk.deleteFolder(trash);
  }

  private interface Deletion {
    void run() throws IOException;
  }

  /**
   * On Windows and NFS, a reader of an old checkpoint must not make the new one count as failed.
   */
  private static void tryToDelete(Path location, Deletion deletion) throws IOException {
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
