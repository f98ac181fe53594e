package org.estafette.cli.train;

import com.typesafe.config.ConfigUtil;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitCause;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Supervisor;
import org.estafette.device.Devices;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.memory.LocalHosts;
import org.estafette.training.run.RunExtension;
import org.jspecify.annotations.Nullable;

/**
 * Runs one JVM for each worker, or for each host in their place, and for each server of an
 * extension. A worker that dies is restarted with the same key, so that its replacement gets its
 * slot. After repeated failures the delay before a restart grows.
 */
final class WorkerChildren implements AutoCloseable {
  /** Starts in a row that a process must have refused before it counts as unable to start. */
  private static final int REFUSED_STARTS = 2;

  /**
   * A child's server belongs to the same command, and is late only on a busy machine or with a
   * large checkpoint. A child that gave up and was started again would delay it further.
   */
  private static final Duration LEAST_JOIN_TIMEOUT = Duration.ofMinutes(10);

  private final String join;
  private final RunConfig config;
  private final Path logs;
  private final List<String> program;
  private final Consumer<Notice> notices;
  private final ObjIntConsumer<String> died;
  private final Supervisor supervisor = new Supervisor();
  private final Set<Integer> unable = new HashSet<>();
  private @Nullable LocalHosts hosts;

  /** The children from this index on are servers of extensions. */
  private int firstServer;

  private List<String> shownCause = List.of();
  private volatile Runnable noneAble = () -> {};
  private volatile Runnable lastFinished = () -> {};

  /**
   * @param program the user's training program; empty if workers train in their JVM
   * @param died called with the key of a worker whose process has died, and its exit status
   */
  WorkerChildren(
      String join,
      RunConfig config,
      Path logs,
      List<String> program,
      Consumer<Notice> notices,
      ObjIntConsumer<String> died) {
    this.died = died;
    this.join = join;
    this.config = config;
    this.logs = logs;
    this.program = program;
    this.notices = notices;
  }

  /** Calls {@code action} when the last process exits normally, as a script out of data does. */
  void onLastFinished(Runnable action) {
    lastFinished = action;
  }

  /** Calls {@code action} when all processes keep failing in a way that no restart will mend. */
  void onNoneAble(Runnable action) {
    noneAble = action;
  }

  /** Starts the run's workers, or the hosts that take their place if {@code local} is not null. */
  void start(@Nullable LocalHosts local) throws IOException {
    Extensions.all(RunExtension.class).forEach(extension -> extension.checkLocal(config));
    hosts = local;
    firstServer = local == null ? config.workers().count() : local.count();
    for (int i = 0; i < firstServer + servers().size(); i++) {
      start(i, 0);
    }
  }

  private void start(int index, int failures) throws IOException {
    File output = output(index).toFile();
    long offset = output.length();
    supervisor.start(
        key(index),
        new ProcessBuilder(command(index))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output)),
        exit -> ended(exit, index, offset, failures));
  }

  private String key(int index) {
    return index < firstServer ? "process-" + index : servers().get(index - firstServer).key();
  }

  private List<RunExtension.Server> servers() {
    return Extensions.all(RunExtension.class).stream()
        .flatMap(extension -> extension.localServers(config).stream())
        .toList();
  }

  private Path output(int index) {
    return logs.resolve(key(index) + ".out");
  }

  /** {@code offset} is where the process began to write to its output file. */
  private void ended(Supervisor.Exit exit, int index, long offset, int failures) {
    if (supervisor.ending()) {
      return;
    }
    if (exit.status() == 0) {
      if (supervisor.expected() == 0) {
        lastFinished.run();
      }
      return;
    }
    died.accept(exit.name(), exit.status());
    if (exit.status() == ExitStatus.INTERRUPTED.code()) {
      notices.accept(Notice.plain(exit.child() + " was asked to end; it is not replaced"));
      return;
    }
    Double downtime = exit.downtime();
    if (downtime != null) {
      // A process killed by a fault does not count as a failure.
      if (Double.isFinite(downtime)) {
        restart(index, failures, downtime);
      }
      return;
    }
    // A reward that always hangs takes minutes to fail.
    int consecutive =
        config.rewards().enabled() && ExitStatus.isPermanent(exit.status())
            ? failures + 1
            : exit.failuresInARow(failures);
    long backoff = Supervisor.backoffSeconds(consecutive, 2);
    notices.accept(
        Notice.plain(exit.describe() + "; its replacement starts " + Supervisor.when(backoff)));
    showCause(ExitCause.of(exit.status(), output(index), offset), output(index));
    restart(index, consecutive, (double) backoff);
    if (consecutive >= REFUSED_STARTS && ExitStatus.isPermanent(exit.status())) {
      unable.add(index);
    } else {
      unable.remove(index);
    }
    // Servers alone train nothing, and the workers wait for them.
    long workers = Math.max(1, supervisor.expected() - servers().size());
    if (unable.size() >= workers || unable.stream().anyMatch(i -> i >= firstServer)) {
      noneAble.run();
    }
  }

  /** Processes tend to fail alike, so a cause is not repeated. */
  private void showCause(List<String> cause, Path output) {
    if (!cause.equals(shownCause)) {
      shownCause = cause;
      cause.forEach(line -> notices.accept(Notice.of(Label.CONTINUED, line)));
      notices.accept(Notice.of(Label.CONTINUED, "all of its output is in " + output));
    }
  }

  private void restart(int index, int failures, double seconds) {
    supervisor.restartAfter(
        seconds,
        () -> start(index, failures),
        e -> notices.accept(Notice.plain(key(index) + " cannot be restarted: " + e.getMessage())));
  }

  /** Kills a worker's process for an injected fault; see {@link Supervisor#kill}. */
  boolean kill(String key, double downtime) {
    return supervisor.kill(key, downtime);
  }

  /** The run is ending: processes that end from now on are not replaced. */
  void stopRestarting() {
    supervisor.stopRestarting();
  }

  /** How every child finds its way into the cluster. */
  List<String> joinOptions() {
    Duration timeout =
        Collections.max(List.of(config.network().cluster().timeout(), LEAST_JOIN_TIMEOUT));
    List<String> options = ChildJvm.clusterOptions(config);
    options.addAll(List.of("--set", "cluster.timeout=" + timeout.toSeconds() + "s"));
    return options;
  }

  private List<String> command(int index) {
    List<String> command = ChildJvm.command(logs.resolve(key(index) + ".log"), List.of());
    command.addAll(List.of("node", "--join", join, "--key", key(index)));
    command.addAll(List.of("--index", Integer.toString(index)));
    command.addAll(List.of("--parent", Long.toString(ProcessHandle.current().pid())));
    BiConsumer<String, Object> set =
        (key, value) -> command.addAll(List.of("--set", key + "=" + value));
    set.accept("history.folder", logs.resolveSibling("history").toAbsolutePath());
    command.addAll(joinOptions());
    if (index >= firstServer) {
      command.addAll(servers().get(index - firstServer).options());
      // It may have to wait for a large checkpoint, and ends with this process in any case.
      set.accept("cluster.leave-within", "1h");
      return command;
    }
    // A node takes no folder from its coordinator, and these share the run's tokenized text.
    for (String key : List.of("run.folder", "data.cache")) {
      set.accept(key, ConfigUtil.quoteString(config.source().getString("estafette." + key)));
    }
    set.accept("files.cache-size", config.network().files().cacheSize());
    if (hosts != null) {
      new TreeMap<>(hosts.settingsOfProcess()).forEach(set);
      List<String> devices = Devices.named(config.device().names());
      command.addAll(List.of("--device", devices.get(index % devices.size())));
      return command;
    }
    int threads =
        config.device().threadsOfEach(config.workers().count(), ConfiguredThreads.processors());
    command.addAll(List.of("--workers", "1", "--threads", Integer.toString(threads)));
    Extensions.all(RunExtension.class)
        .forEach(extension -> command.addAll(extension.optionsOfWorker(config, index)));
    if (config.device().memory() > 0) {
      // Or a child would refuse what the run may do beyond the available memory.
      set.accept("compute.memory", config.device().memory());
    }
    // A child that opened all devices would count what its siblings have put on them.
    List<String> devices = config.device().entries();
    String device =
        program.isEmpty() ? devices.get(index % devices.size()) : config.device().names();
    command.addAll(List.of("--device", device));
    command.addAll(List.of("--engine", config.device().engine().toString()));
    config.rewards().functions().forEach(function -> command.addAll(List.of("--reward", function)));
    if (!program.isEmpty()) {
      command.add("--");
      command.addAll(program);
    }
    return command;
  }

  /** Ends all processes, by force if necessary. */
  @Override
  public void close() {
    // A node waits for the code after its script's loop, and limits that time itself.
    long script = program.isEmpty() ? 0 : config.workers().timeout().toNanos() * 31;
    supervisor.close(() -> TimeUnit.SECONDS.toNanos(10) + script);
  }
}
