package org.estafette.training.sweep;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.platform.Flock;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.FolderContents;
import org.estafette.training.record.PrivateFolder;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * The folder of a sweep, which one process holds at a time. Its state is the plan, the list of
 * trials and their points, and each file is replaced in one step. All else can be made again from
 * these, so the process may die anywhere.
 */
public final class SweepFolder implements AutoCloseable {
  private static final String PREFIX = "sweep-";
  private static final String LOCK = ".lock";
  private static final String PLAN = "sweep.json";
  private static final String BASE = "base.conf";

  /** What a sweep that died before it had a plan may have left. */
  private static final Set<String> BEFORE_PLAN =
      Set.of(FolderScanner.RUN_MARK, LOCK, BASE, BASE + ".part", PLAN + ".part");

  private static final List<String> ENTRIES =
      List.of(
          PLAN,
          BASE,
          "best.conf",
          "report.html",
          "trials",
          "trials.csv",
          "trials.jsonl",
          "points",
          "curves.csv",
          "table.csv",
          "figure.svg");

  /** What remains of a run that is not the best: enough for {@code estafette report}. */
  private static final Set<String> KEPT = Set.of("config.conf", "metrics.jsonl", "summary.json");

  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

  private final Path path;
  private final Flock lock;

  private SweepFolder(Path path) throws IOException {
    this.path = path;
    Files.write(
        path.resolve(LOCK), new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    Flock held = Platform.current().files().tryLock(path.resolve(LOCK));
    if (held == null) {
      throw new ConfigException(
          path + " is in use by another `estafette sweep` (expected one at a time in a folder)");
    }
    this.lock = held;
  }

  public static boolean exists(Path path) {
    return Files.isRegularFile(path.resolve(PLAN));
  }

  /** The sweep below {@code runs} that was started or resumed last. */
  public static Optional<Path> newestIn(Path runs) throws IOException {
    return Folders.listIfExists(runs).stream()
        .filter(SweepFolder::exists)
        .max(Comparator.comparingLong(folder -> folder.resolve(PLAN).toFile().lastModified()));
  }

  /** A path below {@code runs} for a new sweep. */
  public static Path below(Path runs, LocalDateTime now) {
    String name = PREFIX + STAMP.format(now);
    Path path = runs.resolve(name);
    for (int i = 2; Files.exists(path); i++) {
      path = runs.resolve(name + "-" + i);
    }
    return path;
  }

  /**
   * Begins a sweep.
   *
   * @param base the configuration of all trials; null if they have no file
   * @throws ConfigException if the folder is in use, or not empty
   */
  public static SweepFolder create(Path path, SweepPlan plan, @Nullable String base)
      throws IOException {
    if (!exists(path)) {
      checkEmpty(path);
    }
    PrivateFolder.keep(path, true, ENTRIES);
    SweepFolder folder = new SweepFolder(path);
    try {
      checkEmpty(path);
      Platform.current().files().deleteIfExists(path.resolve(BASE));
      if (base != null) {
        replace(path.resolve(BASE), base);
      }
      folder.write(plan);
      return folder;
    } catch (IOException | RuntimeException e) {
      folder.close();
      throw e;
    }
  }

  private static void checkEmpty(Path path) throws IOException {
    List<String> names = Folders.listIfExists(path).stream().map(SweepFolder::name).toList();
    // Without our lock file, a base.conf is the user's own.
    boolean ours =
        List.of(FolderScanner.RUN_MARK).containsAll(names)
            || (names.contains(LOCK) && BEFORE_PLAN.containsAll(names));
    if (Files.isRegularFile(path) || !ours) {
      throw ConfigException.formatted(
          "--out %s (expected a new or an empty folder%s",
          path, exists(path) ? "; to continue the sweep in it, add --resume)" : ")");
    }
  }

  /** Opens a sweep that {@link #exists}, and refuses one that is in use. */
  public static SweepFolder open(Path path) throws IOException {
    if (exists(path)) {
      PrivateFolder.keep(path, true, ENTRIES);
    }
    return new SweepFolder(path);
  }

  /** As it was given. */
  public Path path() {
    return path;
  }

  /** The copy of the user's configuration, if there is one. */
  public Optional<Path> base() {
    return Optional.of(path.resolve(BASE)).filter(Files::exists);
  }

  /** The run folder of a trial. */
  public RunFolder run(int trial) {
    return new RunFolder(runs().resolve(String.valueOf(trial)));
  }

  /** The configuration and the points of a trial that has ended, which outlast {@link #runs}. */
  RunFolder points(int trial) throws IOException {
    // Earlier releases kept no such copy.
    if (!Files.exists(copyOf(trial).metrics())) {
      keepPoints(trial);
    }
    return copyOf(trial);
  }

  /** Copies those from the trial's run, and replaces the ones of an earlier attempt. */
  public void keepPoints(int trial) throws IOException {
    RunFolder run = run(trial);
    RunFolder copy = copyOf(trial);
    Platform.current().files().deleteTree(copy.path());
    if (Files.exists(run.path())) {
      Files.createDirectories(copy.path());
      if (Files.exists(run.config())) {
        replace(copy.config(), Files.readString(run.config()));
      }
      Stream<String> lines = FolderContents.load(run).progress().map(p -> Json.line(p) + "\n");
      replace(copy.metrics(), lines.collect(Collectors.joining()));
    }
  }

  private RunFolder copyOf(int trial) {
    return new RunFolder(path.resolve("points").resolve(String.valueOf(trial)));
  }

  /** What a trial has printed. */
  public Path output(int trial) {
    return runs().resolve(trial + ".log");
  }

  /** Folder of the trials' runs. */
  public Path runs() {
    return path.resolve("trials");
  }

  public SweepPlan plan() throws IOException {
    Path file = path.resolve(PLAN);
    return parse(file, Files.readString(file), SweepPlan.class);
  }

  public void write(SweepPlan plan) throws IOException {
    replace(
        path.resolve(PLAN),
        Json.LINES.writerWithDefaultPrettyPrinter().writeValueAsString(plan) + "\n");
  }

  /** Reads the trials that have ended, by their numbers. Some before the last may be missing. */
  public List<Trial> trials() throws IOException {
    List<Trial> trials = new ArrayList<>();
    if (Files.exists(record())) {
      for (String line : Files.readAllLines(record())) {
        Trial trial = parse(record(), line, Trial.class);
        int last = trials.isEmpty() ? 0 : trials.getLast().number();
        if (trial.number() <= last) {
          throw new IOException(
              record() + " has trial " + trial.number() + " (expected one after " + last + ")");
        }
        trials.add(trial);
      }
    }
    return trials;
  }

  public void record(List<Trial> trials) throws IOException {
    replace(record(), trials.stream().map(t -> Json.line(t) + "\n").collect(Collectors.joining()));
  }

  /**
   * The real seconds in which trials have run, side by side. Earlier releases ran one at a time.
   */
  public double spent() throws IOException {
    Path file = runs().resolve("seconds.json");
    return Files.exists(file)
        ? parse(file, Files.readString(file), Double.class)
        : trials().stream().mapToDouble(Trial::realSeconds).sum();
  }

  public void spent(double seconds) throws IOException {
    replace(Files.createDirectories(runs()).resolve("seconds.json"), seconds + "\n");
  }

  private Path record() {
    return path.resolve("trials.jsonl");
  }

  /** Deletes the models and other large files of a trial. */
  public void shrink(int trial) throws IOException {
    for (Path file : Folders.listIfExists(run(trial).path())) {
      if (!KEPT.contains(name(file))) {
        Platform.current().files().deleteTree(file);
      }
    }
  }

  /** Deletes all that a trial has left. */
  public void discard(int trial) throws IOException {
    Platform.current().files().deleteTree(run(trial).path());
    Platform.current().files().deleteTree(output(trial));
  }

  /** The same for all trials but these. */
  public void discardOthers(List<Trial> ended) throws IOException {
    Set<String> kept = ended.stream().map(t -> "" + t.number()).collect(Collectors.toSet());
    for (Path file : Folders.listIfExists(runs())) {
      String number = name(file).replaceFirst("\\..*", "");
      if (number.matches("[0-9]+") && !kept.contains(number)) {
        Platform.current().files().deleteTree(file);
      }
    }
  }

  /**
   * Undoes {@link #create} for a sweep that could not begin. A folder that the user named stays.
   */
  public void abandon() throws IOException {
    Platform.current().files().deleteTree(runs());
    for (String name : List.of(PLAN, BASE, LOCK, FolderScanner.RUN_MARK)) {
      Platform.current().files().deleteTree(path.resolve(name));
    }
    if (name(path).startsWith(PREFIX) && Folders.listIfExists(path).isEmpty()) {
      Platform.current().files().deleteTree(path);
    }
  }

  @Override
  public void close() {
    lock.close();
  }

  private static <T> T parse(Path file, String json, Class<T> type) throws IOException {
    try {
      JsonNode tree = Json.LINES.readValue(json, JsonNode.class);
      // Only runs that score their answers have a score, and only experiments a design.
      String optional = type == Trial.class ? "score" : "experiment";
      if (tree instanceof ObjectNode fields && !fields.has(optional)) {
        fields.putNull(optional);
      }
      return Json.LINES
          .readerFor(type)
          .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .readValue(tree);
    } catch (JsonProcessingException e) {
      throw new IOException(
          file + " is damaged (expected it as the sweep wrote it): " + e.getOriginalMessage(), e);
    }
  }

  /** Hours of trials should also survive a power cut, so the content reaches the disk first. */
  private static void replace(Path file, String content) throws IOException {
    Path part = file.resolveSibling(name(file) + ".part");
    Files.writeString(part, content);
    try (FileChannel written = FileChannel.open(part, StandardOpenOption.WRITE)) {
      written.force(true);
    }
    Platform.current().files().replace(part, file);
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }
}
