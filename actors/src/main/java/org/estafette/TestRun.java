package org.estafette;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.estafette.RunDriver.State;
import org.estafette.actor.session.OpenedRun;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.HoconFile;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RunFolder;

/**
 * A run for a test, which injects faults, waits for events and asserts on the history.
 *
 * <pre>{@code
 * try (TestRun run = TestRun.inVirtualTime(TrainingConfig.tiny())) {
 *   run.await(RunEvent.of("worker-1", "applied"));
 *   run.inject("kind = kill, who = worker-1, downtime = 5");
 *   run.await(RunEvent.of("worker-1", "restarted"));
 *   assertEquals(List.of(), run.finish().violations());
 * }
 * }</pre>
 *
 * <p>It switches {@code faults.enabled} and {@code history.record} on. A wait that fails throws an
 * {@link AssertionError} with what was seen, so any test framework will do. Not thread-safe.
 */
@API(status = API.Status.STABLE)
public final class TestRun implements AutoCloseable {
  private static final Duration VIRTUAL_TIMEOUT = Duration.ofHours(1);
  private static final Duration REAL_TIMEOUT = Duration.ofMinutes(2);
  private static final int SHOWN_EVENTS = 15;

  private final List<Metric> metrics = new ArrayList<>();
  private final List<RunEvent> events = new ArrayList<>();
  private final List<Trigger> triggers = new ArrayList<>();
  private final Path scratch;
  private final Path folder;
  private final RunDriver driver;
  private Duration timeout;
  private State state = State.RUNNING;

  /** The first event that the next wait may return. */
  private int next;

  private boolean injectedSinceWait;
  private boolean keepsFiles;
  private boolean closed;

  private record Trigger(Search event, String fault) {}

  private interface Start {
    RunDriver start(TrainingConfig config, Path scratch, Consumer<Metric> sink) throws IOException;
  }

  /** Looks for an event, and shows each to its predicate only once. */
  private final class Search {
    private final Predicate<RunEvent> wanted;
    private int index;
    private boolean found;

    Search(Predicate<RunEvent> wanted, int from) {
      this.wanted = wanted;
      this.index = from;
    }

    boolean found() {
      while (!found && index < events.size()) {
        found = wanted.test(events.get(index++));
      }
      return found;
    }

    RunEvent event() {
      return events.get(index - 1);
    }
  }

  private TestRun(TrainingConfig config, Duration timeout, Start start) throws IOException {
    this.timeout = timeout;
    this.scratch = Files.createTempDirectory("estafette-test-");
    this.folder = config.folderOr(scratch.resolve("run"));
    try {
      this.driver =
          start.start(
              config.folder(folder).set("faults.enabled", true).set("history.record", true),
              scratch,
              metric -> {
                metrics.add(metric);
                RunEvent.from(metric).ifPresent(events::add);
              });
    } catch (IOException | RuntimeException e) {
      deleteFiles();
      throw e;
    }
  }

  /**
   * Starts a run in the simulator, which repeats it exactly. Its time passes only while the test
   * waits, and the test's thread calls the configuration's listeners.
   *
   * @throws ConfigException if a setting cannot be used, or if this JVM lacks a flag
   */
  public static TestRun inVirtualTime(TrainingConfig config) throws IOException {
    return new TestRun(config, VIRTUAL_TIMEOUT, (all, _, sink) -> new SimulationDriver(all, sink));
  }

  /**
   * Starts a run as {@link Estafette#train} does, with real actors and with workers as threads, and
   * returns when these have joined, or when a planned fault has begun that may keep them out.
   *
   * @throws ConfigException if a setting cannot be used, or if this JVM lacks a flag
   */
  public static TestRun inThisJvm(TrainingConfig config) throws IOException, InterruptedException {
    return real(config, (all, _, sink) -> new ThreadsDriver(all, sink));
  }

  /**
   * Starts a run as {@code estafette train --processes} does, with this JVM's class path, and
   * returns as {@link #inThisJvm} does. Each worker is a node with a JVM of its own.
   *
   * @throws ConfigException if a setting cannot be used
   */
  public static TestRun onProcesses(TrainingConfig config)
      throws IOException, InterruptedException {
    return real(config, (all, scratch, sink) -> new ProcessesDriver(all, List.of(), scratch, sink));
  }

  /**
   * The same with {@code --standby}, so that the server can be killed too.
   *
   * @param standbys processes that wait to take over; with 0, the server's is only restarted
   */
  public static TestRun onProcesses(TrainingConfig config, int standbys)
      throws IOException, InterruptedException {
    List<String> options = List.of("--standby=" + standbys);
    return real(config, (all, scratch, sink) -> new ProcessesDriver(all, options, scratch, sink));
  }

  private static TestRun real(TrainingConfig config, Start start)
      throws IOException, InterruptedException {
    TestRun run = new TestRun(config, REAL_TIMEOUT, start);
    try {
      run.awaitWorkers();
      return run;
    } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
      run.close();
      throw e;
    }
  }

  /** Whether a fault has begun that may keep workers from joining. */
  private static boolean barsJoining(RunEvent e) {
    return e.kind().equals("began")
        && (e.subject().matches("isolate|fill-shm")
            || (e.subject().equals("freeze") && e.text().startsWith("server ")));
  }

  /** A short run may end without some of its workers. */
  private void awaitWorkers() throws IOException, InterruptedException {
    waitFor("the run to start", () -> !events.isEmpty());
    int workers = ConfigReader.recorded(new RunFolder(folder).config()).workers().count();
    Set<String> joined = new HashSet<>();
    Search all =
        new Search(
            e ->
                barsJoining(e)
                    || (e.kind().matches("joined|restarted")
                        && joined.add(e.subject())
                        && joined.size() >= workers),
            0);
    waitFor(workers + " workers to join", () -> all.found() || state == State.ENDED);
  }

  /** The run's folder. Unless the configuration has named it, {@link #close} deletes it. */
  public Path folder() {
    return folder;
  }

  /**
   * Sets how long a wait may take, and how long {@link #finish} may see no push applied. The
   * default is an hour of virtual time, or two minutes of real time.
   */
  public TestRun timeout(Duration limit) {
    timeout = limit;
    return this;
  }

  /**
   * Injects a fault now, and returns when it has begun. One with {@code at}, which counts from now,
   * or with {@code at-version} is only planned.
   *
   * @param fault as in a plan: {@code "kind = slow, who = worker-0, factor = 5, seconds = 3"}
   * @throws IllegalArgumentException if it is wrong, or impossible in this run; it says why
   */
  public void inject(String fault) throws IOException, InterruptedException {
    int before = strike(fault);
    if (!injectedSinceWait) {
      next = before;
      injectedSinceWait = true;
    }
  }

  /**
   * Injects a fault at the event that {@link #await} would return, during a later wait. If that
   * event never comes, {@link #finish} and {@link #stop} fail.
   */
  public void injectAt(Predicate<RunEvent> event, String fault) {
    triggers.add(new Trigger(new Search(event, next), fault));
  }

  /** Returns the number of events before the fault. */
  private int strike(String fault) throws IOException, InterruptedException {
    checkOpen();
    state = driver.advance(driver.now());
    if (state == State.ENDED) {
      throw failure("the fault { " + fault + " } is too late: " + whyOver());
    }
    int before = events.size();
    int recorded = metrics.size();
    Config keys;
    String planned;
    try {
      keys = HoconFile.parse(fault, "the fault");
      planned = driver.inject(fault);
    } catch (ConfigException e) {
      throw new IllegalArgumentException("{ " + fault + " }: " + e.getMessage(), e);
    }
    state = State.RUNNING;
    if (keys.hasPath("kind") && !keys.hasPath("at") && !keys.hasPath("at-version")) {
      String kind = keys.getString("kind").strip();
      List<String> texts = List.of(planned.split("; "));
      Supplier<Stream<Metric.FaultRecord>> own =
          () ->
              metrics.subList(recorded, metrics.size()).stream()
                  .<Metric.FaultRecord>mapMulti((metric, found) -> {
                    if (metric instanceof Metric.FaultRecord f
                        && f.kind().equalsIgnoreCase(kind)
                        && opens(f, texts)) {
                      found.accept(f);
                    }
                  });
      waitFor("{ " + fault + " } to begin", () -> own.get().count() >= texts.size());
      for (Metric.FaultRecord first : own.get().toList()) {
        if (!first.phase().equals("began")) {
          throw new IllegalArgumentException(first.reason());
        }
      }
    }
    return before;
  }

  /**
   * Whether a record is the first of a fault with one of these texts; an empty one stands for any.
   */
  private static boolean opens(Metric.FaultRecord f, List<String> texts) {
    String target = Objects.requireNonNullElse(f.worker(), "");
    return switch (f.phase()) {
      case "began" -> texts.stream().anyMatch(text -> text.isEmpty() || text.equals(f.reason()));
      case "not-carried-out" ->
          texts.stream().anyMatch(text -> text.isEmpty() || text.contains(target));
      default -> false;
    };
  }

  /**
   * Waits for an event, which in virtual time lets the run go on until then. Waits follow each
   * other: each takes the first match after the event of the last one, and after the first fault
   * that was injected since.
   *
   * @throws AssertionError if the run ends, stands still or reaches the {@link #timeout} first
   */
  public RunEvent await(Predicate<RunEvent> event) throws IOException, InterruptedException {
    Search search = new Search(event, next);
    waitFor(RunEvent.name(event), search::found);
    next = search.index;
    injectedSinceWait = false;
    return search.event();
  }

  /**
   * Lets the run use up its tokens, and checks its history.
   *
   * @throws AssertionError if it stands still
   * @throws TrainingException if it fails
   */
  public RunHistory finish() throws IOException, InterruptedException {
    while (state != State.ENDED) {
      Search push = new Search(e -> e.kind().equals(RunEvent.APPLIED), events.size());
      waitFor("the next push or the run's end", () -> push.found() || state == State.ENDED);
    }
    return history();
  }

  /**
   * Ends the run now, with a checkpoint, and checks its history.
   *
   * @throws TrainingException if it has failed
   */
  public RunHistory stop() throws IOException, InterruptedException {
    if (state != State.ENDED) {
      driver.stop();
      state = State.RUNNING;
      waitFor("the run to stop", () -> state == State.ENDED);
    }
    return history();
  }

  private RunHistory history() throws IOException, InterruptedException {
    TrainingResult result = result();
    for (Trigger left : triggers) {
      throw failure(
          Texts.format(
              "{ %s } was never injected: the run has ended without %s",
              left.fault(), RunEvent.name(left.event().wanted)));
    }
    String elsewhere =
        ConfigReader.recorded(new RunFolder(folder).config()).output().history().folder();
    List<Path> folders =
        Stream.of(
                folder.resolve("history"),
                elsewhere.isEmpty() ? folder.resolve("history") : Path.of(elsewhere))
            .map(path -> path.toAbsolutePath().normalize())
            .distinct()
            .filter(Files::isDirectory)
            .toList();
    long leased = driver.leased();
    return RunHistory.of(
        result,
        metrics,
        CombinedHistory.read(folders).check(),
        leased == 0 ? List.of() : List.of(leased + " vectors were not released (expected none)"));
  }

  private TrainingResult result() throws IOException, InterruptedException {
    try {
      return driver.result();
    } catch (TrainingException e) {
      throw new TrainingException(e.getMessage() + seen());
    }
  }

  private void waitFor(String what, BooleanSupplier done) throws IOException, InterruptedException {
    checkOpen();
    double latest = driver.now() + timeout.toMillis() / 1e3;
    for (fireTriggers(); !done.getAsBoolean(); fireTriggers()) {
      if (Thread.interrupted()) {
        throw new InterruptedException("waiting for " + what);
      }
      if (state != State.RUNNING) {
        throw failure("waited for " + what + ", but " + whyOver());
      }
      if (driver.now() >= latest) {
        throw failure(
            Texts.format(
                "waited %s s for %s; timeout(...) allows longer", timeout.toMillis() / 1e3, what));
      }
      state = driver.advance(latest);
    }
  }

  private void checkOpen() {
    Require.state(!closed, "the test's run is closed (expected a call before close())");
  }

  private void fireTriggers() throws IOException, InterruptedException {
    for (Trigger trigger : List.copyOf(triggers)) {
      if (trigger.event().found() && triggers.remove(trigger)) {
        strike(trigger.fault());
      }
    }
  }

  private String whyOver() throws IOException, InterruptedException {
    return state == State.IDLE
        ? "nothing more can happen in this simulation"
        : result().finished()
            ? "the run has finished; give it more tokens, and end it with stop()"
            : "the run was stopped";
  }

  private AssertionError failure(String why) {
    return new AssertionError(why + seen());
  }

  /** Describes the run for a failure, after which its files are kept. */
  private String seen() {
    if (events.isEmpty()) {
      return "";
    }
    keepsFiles = true;
    Map<String, Long> counts =
        events.stream()
            .collect(
                Collectors.groupingBy(
                    e -> e.subject() + " " + e.kind(), TreeMap::new, Collectors.counting()));
    return "\nseen so far: "
        + counts
        + "\nthe last events besides applied pushes:"
        + events.reversed().stream()
            .filter(e -> !e.kind().equals(RunEvent.APPLIED))
            .limit(SHOWN_EVENTS)
            .toList()
            .reversed()
            .stream()
            .map(e -> "\n  " + e)
            .collect(Collectors.joining())
        + "\nthe run's files are kept in "
        + folder;
  }

  /** Ends the run if necessary, and returns once none of its threads and processes is left. */
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      driver.close();
      deleteFiles();
    }
  }

  private void deleteFiles() throws IOException {
    OpenedRun.closeLog(new RunFolder(folder));
    if (!keepsFiles || !folder.startsWith(scratch)) {
      Platform.current().files().deleteTreeUnlessInUse(scratch);
    }
  }
}
