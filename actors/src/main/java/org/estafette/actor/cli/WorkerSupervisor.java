package org.estafette.actor.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.estafette.actor.config.RunConfig;

/**
 * Runs one JVM for each worker. A worker that dies is restarted with the same key, so that its
 * replacement gets its slot. After repeated failures the delay before a restart grows.
 */
final class WorkerSupervisor implements AutoCloseable {
  /** Starts in a row that a process must have refused before it counts as unable to start. */
  private static final int REFUSED_STARTS = 2;

  private final String join;
  private final RunConfig config;
  private final Path logs;
  private final List<String> program;
  private final Consumer<String> message;
  private final ObjIntConsumer<String> died;
  private final ScheduledExecutorService restarts =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("estafette-restarts").daemon().factory());
  private final Map<Integer, Process> running = new HashMap<>();
  private final Map<Process, Double> killed = new HashMap<>();
  private final Set<Integer> unable = new HashSet<>();
  private List<String> shownCause = List.of();
  private int restarting;
  private Runnable noneAble = () -> {};
  private Runnable lastFinished = () -> {};
  private boolean closed;
  private volatile boolean ending;

  /**
   * @param program the user's training program; empty if workers train in their JVM
   * @param died called with the key of a worker whose process has died, and its exit status
   */
  WorkerSupervisor(
      String join,
      RunConfig config,
      Path logs,
      List<String> program,
      Consumer<String> message,
      ObjIntConsumer<String> died) {
    this.died = died;
    this.join = join;
    this.config = config;
    this.logs = logs;
    this.program = program;
    this.message = message;
  }

  /**
   * Calls {@code action} when the last process has exited successfully on its own: a user's program
   * may run out of data.
   */
  synchronized void onLastFinished(Runnable action) {
    lastFinished = action;
  }

  /** Calls {@code action} when all processes keep failing in a way that no restart will mend. */
  synchronized void onNoneAble(Runnable action) {
    noneAble = action;
  }

  void start(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      start(i, 0);
    }
  }

  private synchronized void start(int index, int failures) throws IOException {
    if (closed || ending) {
      return;
    }
    File output = output(index).toFile();
    long offset = output.length();
    Process process =
        new ProcessBuilder(command(index))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output))
            .start();
    running.put(index, process);
    long startedAt = System.nanoTime();
    process.onExit().thenAccept(p -> ended(index, p, startedAt, offset, failures));
  }

  private Path output(int index) {
    return logs.resolve("process-" + index + ".out");
  }

  /**
   * @param offset where this process began to write to its output file
   */
  private synchronized void ended(
      int index, Process process, long startedAt, long offset, int failures) {
    running.remove(index, process);
    Double downtime = killed.remove(process);
    if (closed || ending) {
      return;
    }
    if (process.exitValue() == 0) {
      if (running.isEmpty() && restarting == 0) {
        lastFinished.run();
      }
      return;
    }
    died.accept("process-" + index, process.exitValue());
    if (process.exitValue() == ExitStatus.INTERRUPTED.code()) {
      message.accept(
          "  process-"
              + index
              + " (pid "
              + process.pid()
              + ") was asked to end; it is not replaced");
      return;
    }
    if (downtime != null) {
      // A process killed by a fault does not count as a failure.
      if (Double.isFinite(downtime)) {
        restart(index, failures, (long) (downtime * 1e9));
      }
      return;
    }
    // A process that ran for a minute had started properly, so its end does not count as a repeated
    // failure.
    boolean wasStable = System.nanoTime() - startedAt > TimeUnit.MINUTES.toNanos(1);
    int consecutive = wasStable ? 1 : failures + 1;
    long backoff = ChildJvm.backoffSeconds(consecutive, 2);
    message.accept(
        "  process-"
            + index
            + " (pid "
            + process.pid()
            + ") ended with status "
            + process.exitValue()
            + "; its replacement starts "
            + (backoff == 0 ? "now" : "in " + backoff + " s"));
    showCause(ExitCause.of(process.exitValue(), output(index), offset), output(index));
    restart(index, consecutive, TimeUnit.SECONDS.toNanos(backoff));
    if (consecutive >= REFUSED_STARTS && ExitStatus.isPermanent(process.exitValue())) {
      unable.add(index);
    } else {
      unable.remove(index);
    }
    if (unable.size() == running.size() + restarting) {
      noneAble.run();
    }
  }

  /** Processes tend to fail alike, so a cause is not repeated. */
  private void showCause(List<String> cause, Path output) {
    if (!cause.equals(shownCause)) {
      shownCause = cause;
      cause.forEach(line -> message.accept("            " + line));
      message.accept("            all of its output is in " + output);
    }
  }

  private synchronized void restart(int index, int failures, long nanos) {
    restarting++;
    restarts.schedule(
        () -> {
          synchronized (this) {
            restarting--;
          }
          try {
            start(index, failures);
          } catch (IOException e) {
            message.accept("  process-" + index + " cannot be restarted: " + e.getMessage());
          }
        },
        nanos,
        TimeUnit.NANOSECONDS);
  }

  /**
   * Kills a worker's process immediately.
   *
   * @param downtime seconds until it is restarted; infinite for never
   * @return false if there is no such process
   */
  synchronized boolean kill(String key, double downtime) {
    for (Map.Entry<Integer, Process> e : running.entrySet()) {
      if (key.equals("process-" + e.getKey())) {
        killed.put(e.getValue(), downtime);
        e.getValue().destroyForcibly();
        return true;
      }
    }
    return false;
  }

  /** The run is ending: processes that end from now on are not replaced. */
  void stopRestarting() {
    ending = true;
  }

  private List<String> command(int index) {
    List<String> command = ChildJvm.command(logs.resolve("process-" + index + ".log"), List.of());
    command.addAll(
        List.of(
            "node",
            "--join",
            join,
            "--key",
            "process-" + index,
            "--index",
            Integer.toString(index),
            "--parent",
            Long.toString(ProcessHandle.current().pid()),
            "--set",
            "history.folder=" + logs.resolveSibling("history").toAbsolutePath()));
    command.addAll(ChildJvm.clusterOptions(config));
    if (!program.isEmpty()) {
      command.add("--");
      command.addAll(program);
    }
    return command;
  }

  /** Ends all processes, by force if necessary. */
  @Override
  public void close() {
    List<Process> left;
    synchronized (this) {
      closed = true;
      left = List.copyOf(running.values());
    }
    restarts.shutdownNow();
    left.forEach(Process::destroy);
    // A node waits for the code after its script's loop, and limits that time itself.
    long script = program.isEmpty() ? 0 : config.workers().timeout().toNanos() * 31;
    left.forEach(p -> ChildJvm.awaitOrKill(p, TimeUnit.SECONDS.toNanos(10) + script));
  }
}
