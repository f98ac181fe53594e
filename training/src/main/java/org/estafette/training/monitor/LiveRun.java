package org.estafette.training.monitor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.training.record.CurveThinning;
import org.estafette.training.record.Metric;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.PreviousRun;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.record.summary.WorkerLink;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a run, collected from its metrics as they are written. Memory is bounded,
 * however long the run; each line costs only a few additions. Fed by one thread, read by any.
 */
public final class LiveRun implements RunView, Consumer<Metric> {
  /**
   * The facts about a run that do not change.
   *
   * @param run its number
   * @param name of its folder
   * @param release version of Estafette
   * @param strategy a short name such as "async delayed-nesterov dylu"
   * @param topology "server" for a run with a server, else the name of the graph
   * @param directed whether the graph's links are directed
   * @param workers configured number of workers
   * @param gain G = K·w·lr/(1−β) of the outer step
   * @param folder of the run, an absolute path; null if it has none
   */
  public record Identity(
      long run,
      String name,
      String release,
      String strategy,
      String topology,
      boolean directed,
      int workers,
      double gain,
      @Nullable String folder) {}

  private static final int EVENTS = 4096;
  private static final int POINTS = 2048;
  private static final int PUSHES = 4096;
  private static final int LINES = 1000;
  private static final int FAULTS = 1000;

  /** The run's actor calls {@link #waiting} far more often than this. */
  private static final double BUSY_SECONDS = 15;

  private final Identity identity;
  private final RunMonitor monitor;
  private final DoubleSupplier clock;
  private final EventSubscribers subscribers = new EventSubscribers(EVENTS);
  private final Supplier<PreviousRun> previousLoader;
  private final Object previousLock = new Object();

  /** Guarded by {@link #previousLock}, so that reading its files blocks no other query. */
  private @Nullable PreviousRun previous;

  // This field and all below are guarded by this object's lock. Lock order: this, then the
  // subscribers'.
  private final Map<String, WorkerStatistics> statistics = new TreeMap<>(BY_SLOT);
  private final Map<String, List<String>> neighbours = new TreeMap<>(BY_SLOT);
  private final TreeSet<String> unreachable = new TreeSet<>();
  private List<Metric.ProgressPoint> curve = new ArrayList<>();
  private final RingBuffer<Metric.PushRecord> pushes = new RingBuffer<>(PUSHES);
  private final RingBuffer<Metric> lines = new RingBuffer<>(LINES);
  private final TreeMap<Long, FaultStatus> faults = new TreeMap<>();
  private final RecentPushes recent = new RecentPushes();
  private final Newest<String> departed = new Newest<>(Newest.DEPARTED, this::forget);

  /** Σ weight·steps of the workers that are forgotten. */
  private double forgottenSteps;

  private String config;
  private String server = "";
  private long generation;
  private @Nullable String graph;
  private List<String> waits = List.of();
  private double waitsAt = Double.NaN;
  private long stalledAt = -1;
  private String paused = "";
  private String stopping = "";
  private String ended = "";
  private List<String> verdict = List.of();
  private String checkpointFailed = "";
  private String cluster = "";
  private String awaited = "";
  private final Map<String, Object> extras = new HashMap<>();
  private RunStatus.@Nullable CheckpointStatus checkpoint;

  static final Comparator<String> BY_SLOT =
      Comparator.<String, Boolean>comparing(name -> !PeerId.isSubserver(name))
          .thenComparingInt(LiveRun::slot)
          .thenComparing(Comparator.naturalOrder());

  private static int slot(String worker) {
    String digits = worker.substring(worker.lastIndexOf('-') + 1);
    return digits.matches("[0-9]{1,9}") ? Integer.parseInt(digits) : Integer.MAX_VALUE;
  }

  /**
   * @param monitor gives the run's current counts
   * @param clock seconds of the run without pauses; may be called from any thread
   * @param config effective configuration, as {@link RunView#config} returns it
   * @param previousLoader reads the previous run; called once, on first use
   */
  public LiveRun(
      Identity identity,
      RunMonitor monitor,
      DoubleSupplier clock,
      String config,
      Supplier<PreviousRun> previousLoader) {
    this.previousLoader = previousLoader;
    this.identity = identity;
    this.monitor = monitor;
    this.clock = clock;
    this.config = config;
  }

  // Updates.

  @Override
  public synchronized void accept(Metric metric) {
    store(metric);
    subscribers.add(metric);
  }

  /**
   * Replays the metrics from before a resume. Subscribers are not notified, and no warnings are
   * derived from them.
   *
   * @param past feeds the earlier metrics to the given consumer, in order
   */
  public synchronized void replay(Consumer<Consumer<Metric>> past) {
    past.accept(this::store);
    statistics.values().forEach(WorkerStatistics::resetAfterResume);
    List.copyOf(statistics.keySet()).forEach(this::listed);
    recent.clear();
    checkpointFailed = "";
    paused = "";
    stopping = "";
  }

  /** Removes all outlier marks. */
  public synchronized void clearOutlierMarks() {
    statistics.values().forEach(WorkerStatistics::unmark);
  }

  private void store(Metric metric) {
    switch (metric) {
      case Metric.ProgressPoint p -> store(p);
      case Metric.PushRecord p -> {
        // Only a replayed log has sums, and clients expect single rounds.
        if (p.sum() == null) {
          pushes.add(p);
          recent.add(p);
        }
        // A refused push may name any slot, so it does not create a worker.
        if (p.outcome() != Metric.PushStatus.REFUSED || statistics.containsKey(p.worker())) {
          statistics(p.worker()).add(p);
        }
      }
      case Metric.WorkerEvent e -> {
        lines.add(e);
        statistics(e.worker()).add(e);
        listed(e.worker());
      }
      case Metric.RunEvent e -> {
        lines.add(e);
        onRunEvent(e);
      }
      case Metric.FaultRecord e -> {
        lines.add(e);
        faults.compute(e.id(), (id, before) -> FaultStatus.of(before, e));
        if (faults.size() > FAULTS) {
          faults.pollFirstEntry();
        }
      }
    }
  }

  private void store(Metric.ProgressPoint point) {
    // The run may have gone back to an earlier model.
    while (!curve.isEmpty() && curve.getLast().tokens() > point.tokens()) {
      curve.removeLast();
    }
    curve.add(point);
    if (curve.size() > 2 * POINTS) {
      curve = CurveThinning.of(curve, POINTS);
    }
  }

  private void onRunEvent(Metric.RunEvent e) {
    switch (e.kind()) {
      case PAUSED -> paused = e.text();
      case RESUMED -> paused = "";
      case STOPPING -> stopping = e.text();
      case CHECKPOINT -> checkpointFailed = "";
      case CHECKPOINT_FAILED -> checkpointFailed = e.text();
      case CHANGED, MEMBER, NOTE -> {}
    }
  }

  /** A worker that is not live is kept only until too many others have gone. */
  private void listed(String worker) {
    if (statistics(worker).live()) {
      departed.remove(worker);
    } else {
      departed.add(worker);
    }
  }

  private void forget(String worker) {
    WorkerStatistics gone = statistics.remove(worker);
    forgottenSteps += gone == null ? 0 : gone.weightedSteps();
    neighbours.remove(worker);
  }

  private WorkerStatistics statistics(String worker) {
    return statistics.computeIfAbsent(worker, WorkerStatistics::new);
  }

  public synchronized void registered(String worker, String key, String node, int incarnation) {
    statistics(worker).registered(key, node, incarnation);
    listed(worker);
  }

  /** Sets what is known of a registered worker's link. */
  public synchronized void link(String worker, WorkerLink link) {
    WorkerStatistics known = statistics.get(worker);
    if (known != null) {
      known.link(link);
    }
  }

  /** These workers wait for the server, so no push is due from them. */
  public synchronized void idle(List<String> workers) {
    double at = clock.getAsDouble();
    workers.stream().map(statistics::get).filter(Objects::nonNull).forEach(w -> w.idle(at));
  }

  /** Sets a worker's neighbours in the graph of that generation. */
  public synchronized void exchanges(String worker, List<String> with, long graphGeneration) {
    neighbours.put(worker, List.copyOf(with));
    generation = Math.max(generation, graphGeneration);
  }

  /** A run without a server has a new graph of that name, whose links the workers will report. */
  public synchronized void graph(String name, long graphGeneration) {
    graph = name;
    generation = graphGeneration;
    neighbours.clear();
  }

  /** Sets the server's address and its fencing generation. */
  public synchronized void server(String address, long fencing) {
    server = address;
    generation = fencing;
  }

  /** Sets whether a node is reachable. A removed node no longer counts as unreachable. */
  public synchronized void reachable(String node, boolean isReachable) {
    if (isReachable) {
      unreachable.remove(node);
    } else {
      unreachable.add(node);
    }
  }

  /** Sets a warning about the cluster as a whole; empty for none. */
  public synchronized void cluster(String warning) {
    cluster = warning;
  }

  /** Sets a field that an extension adds to the status; null removes it. */
  public synchronized void report(String field, @Nullable Object value) {
    extras.compute(field, (_, _) -> value);
  }

  /**
   * Sets what a divided model waits for, such as "waiting for a machine with 1.2 GB"; empty for
   * nothing. Without a worker it is the reason of the run's state, and otherwise a warning.
   */
  public synchronized void awaiting(String what) {
    awaited = what;
  }

  /** What was last given to {@link #awaiting}. */
  public synchronized String awaited() {
    return awaited;
  }

  /**
   * Sets the waits that have lasted long, such as "waiting for a worker to join". The run's actor
   * calls this every few seconds.
   *
   * @param stalls whether the first of them holds up training, which it does until the next step
   */
  public synchronized void waiting(List<String> texts, boolean stalls) {
    waits = List.copyOf(texts);
    waitsAt = clock.getAsDouble();
    stalledAt = stalls ? monitor.shown().localSteps() : -1;
  }

  public synchronized void checkpoint(RunStatus.CheckpointStatus written) {
    checkpoint = written;
  }

  public synchronized void config(String effective) {
    config = effective;
  }

  /** Shows the findings of the verdict, as the first warnings. */
  public synchronized void judged(Verdict result) {
    verdict = result.warnings();
  }

  public synchronized void ended(String reason) {
    ended = reason;
  }

  // Queries.

  @Override
  public synchronized RunStatus status() {
    RunMonitor.Snapshot s = monitor.now();
    RunState state = state(s);
    // The counts stay those of the model: steps that are not pushed yet may still be lost.
    RunMonitor.Snapshot latest = monitor.shown(s);
    double at = Math.max(clock.getAsDouble(), s.seconds());
    String stall = state == RunState.TRAINING ? stall(latest, at) : "";
    boolean moves = state == RunState.TRAINING && stall.isEmpty();
    boolean ends = state == RunState.STOPPING || state == RunState.ENDED;
    OptionalDouble left = monitor.secondsLeft();
    return new RunStatus(
        new RunStatus.Identity(
            Long.toHexString(identity.run()),
            identity.name(),
            identity.release(),
            identity.strategy()),
        state,
        stall.isEmpty() ? reason(state, s) : stall,
        new RunStatus.Progress(
            at,
            s.tokens(),
            s.budgetTokens(),
            moves && left.isPresent() ? (Double) left.getAsDouble() : null,
            ends ? s.totalTokensPerSecond() : moves ? s.rate() : 0,
            s.localSteps(),
            ends ? s.totalSeconds() : s.totalSecondsAt(at),
            latest.tokens() - s.tokens(),
            !stall.isEmpty()),
        new RunStatus.Scores(
            Double.isNaN(latest.trainLoss()) ? null : (Double) latest.trainLoss(),
            latest.validated().validationLoss(),
            latest.validated().validationAccuracy(),
            latest.rewards(),
            monitor.answerShares()),
        s.version(),
        new RunStatus.Crew(s.workers(), identity.workers(), s.restarts()),
        identity.gain(),
        s.updates().pushes(),
        s.updates().staleness(),
        s.updates().exchanges(),
        checkpoint,
        warnings(state),
        s.telemetry(),
        identity.folder(),
        new RunStatus.Added(Extras.join(s.extras(), extras)));
  }

  @Override
  public boolean isDiverging() {
    return monitor.lossWatch().isDiverging() || monitor.lossWatch().health().isFailing();
  }

  private RunState state(RunMonitor.Snapshot s) {
    if (!ended.isEmpty()) {
      return RunState.ENDED;
    }
    if (!stopping.isEmpty()) {
      return RunState.STOPPING;
    }
    if (!paused.isEmpty()) {
      return RunState.PAUSED;
    }
    boolean stalled = !awaited.isEmpty() && s.workers() == 0;
    return stalled || Double.isNaN(s.start().beganAt()) ? RunState.WAITING : RunState.TRAINING;
  }

  /** What holds up a run that should train; empty if nothing does. */
  private String stall(RunMonitor.Snapshot latest, double at) {
    if (at - waitsAt > BUSY_SECONDS) {
      return "waiting for the run's server, which has been busy or frozen for "
          + NumberFormats.duration(at - waitsAt);
    }
    if (stalledAt == latest.localSteps() && !waits.isEmpty()) {
      return waits.getFirst();
    }
    return latest.workers() == 0 ? "waiting for a worker to join, as the run has none" : "";
  }

  private String reason(RunState state, RunMonitor.Snapshot s) {
    return switch (state) {
      case ENDED -> ended;
      case STOPPING -> stopping;
      case PAUSED -> paused;
      case WAITING ->
          awaited.isEmpty() ? counted(s.workers(), "has joined", "have joined") : awaited;
      case TRAINING -> counted(s.workers(), "is active", "are active");
    };
  }

  /**
   * More workers than are configured may join, so that number matters only while some are missing.
   */
  private String counted(int workers, String one, String many) {
    if (workers < identity.workers()) {
      return workers + " of " + identity.workers() + " workers " + many;
    }
    return workers == 1 ? "1 worker " + one : workers + " workers " + many;
  }

  private List<String> warnings(RunState state) {
    List<String> warnings = new ArrayList<>(verdict);
    if (state != RunState.ENDED) {
      monitor.findings().all().stream()
          .map(Verdict.Finding::text)
          .filter(text -> !verdict.contains(text))
          .forEach(warnings::add);
      monitor.lossWatch().warning().ifPresent(warnings::add);
    }
    if (!checkpointFailed.isEmpty()) {
      warnings.add("the newest checkpoint could not be written: " + checkpointFailed);
    }
    if (!cluster.isEmpty()) {
      warnings.add(cluster);
    }
    if (!awaited.isEmpty() && state == RunState.TRAINING) {
      warnings.add(awaited);
    }
    if (state != RunState.ENDED) {
      // The wait that stalls the run is its reason.
      waits.stream()
          .skip(stalledAt >= 0 && state == RunState.TRAINING ? 1 : 0)
          .forEach(warnings::add);
    }
    unreachable.forEach(node -> warnings.add("node " + node + " cannot be reached"));
    recent.warning().ifPresent(warnings::add);
    statistics.forEach((worker, statistics) -> {
      if (!statistics.quarantine().isEmpty()) {
        warnings.add(worker + " is in quarantine: " + statistics.quarantine());
      }
      if (!statistics.outlier().isEmpty()) {
        warnings.add(worker + " is an outlier: " + statistics.outlier());
      }
    });
    if (state == RunState.TRAINING) {
      double at = clock.getAsDouble();
      statistics.forEach((worker, statistics) -> {
        Double silent = statistics.overdue(at);
        if (silent != null) {
          warnings.add(
              Texts.format(
                  "%s on %s is overdue: no push for %s s",
                  worker, statistics.place(), Math.round(silent)));
        }
      });
    }
    return warnings;
  }

  @Override
  public synchronized List<WorkerStatus> workers() {
    // Subservers push their workers' steps again, so each kind has shares of its own.
    double ofWorkers = forgottenSteps + weightedSteps(false);
    double ofSubservers = weightedSteps(true);
    RunMonitor.Snapshot.Rewarded rewarded = monitor.now().validated().rewarded();
    return statistics.entrySet().stream()
        .map(e ->
            e.getValue()
                .status(PeerId.isSubserver(e.getKey()) ? ofSubservers : ofWorkers, rewarded))
        .toList();
  }

  private double weightedSteps(boolean ofSubservers) {
    return statistics.entrySet().stream()
        .filter(e -> PeerId.isSubserver(e.getKey()) == ofSubservers)
        .mapToDouble(e -> e.getValue().weightedSteps())
        .sum();
  }

  @Override
  public synchronized TopologyStatus topology() {
    String kind = Objects.requireNonNullElse(graph, identity.topology());
    return TopologyStatus.of(identity, kind, generation, server, statistics, neighbours);
  }

  @Override
  public synchronized MetricsHistory history(int points) {
    Require.argument(points >= 2, "points=%s (expected >= 2)", points);
    List<Metric.ProgressPoint> all = new ArrayList<>(curve);
    double newest = all.isEmpty() ? Double.NEGATIVE_INFINITY : all.getLast().seconds();
    monitor.unwrittenPoints().stream().filter(p -> p.seconds() > newest).forEach(all::add);
    return new MetricsHistory(
        subscribers.next(), CurveThinning.of(all, points), pushes.all(), lines.all());
  }

  @Override
  public PreviousRun previous(int points) {
    synchronized (previousLock) {
      PreviousRun read = previous;
      if (read == null) {
        PreviousRun whole = previousLoader.get();
        read = new PreviousRun(whole.name(), CurveThinning.of(whole.progress(), POINTS));
        previous = read;
      }
      return new PreviousRun(read.name(), CurveThinning.of(read.progress(), points));
    }
  }

  @Override
  public synchronized List<FaultStatus> faults() {
    return List.copyOf(faults.values());
  }

  @Override
  public synchronized String config() {
    return config;
  }

  @Override
  public synchronized AutoCloseable follow(long lastSeen, Consumer<LiveEvent> listener) {
    return subscribers.follow(lastSeen, listener);
  }
}
