package org.estafette.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.notice.Notices;
import org.estafette.platform.Platform;
import org.estafette.training.record.LongWait;
import org.jspecify.annotations.Nullable;

/**
 * Starts, restarts, kills and stops child processes. What follows when one has ended is decided by
 * its policy, {@code WorkerChildren} or {@code ServerChildren}. Exits and restarts are handled one
 * at a time, under this object's lock, so a policy needs none of its own.
 */
public final class Supervisor {
  private static final long MAX_BACKOFF_SECONDS = 30;
  private static final Duration STABLE_AFTER = Duration.ofMinutes(1);

  private final Map<String, Process> running = new HashMap<>();
  private final Map<Process, Double> killed = new HashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("estafette-restarts").daemon().factory());
  private int restarting;
  private boolean closed;
  private volatile boolean ending;

  /** The end of a child. {@code downtime} is what {@link #kill} was given, or else null. */
  public record Exit(
      String name, long pid, int status, Duration uptime, @Nullable Double downtime) {
    /** A process that ran for a minute had started properly, so its end begins a new count. */
    public int failuresInARow(int before) {
      return uptime.compareTo(STABLE_AFTER) > 0 ? 1 : before + 1;
    }

    public String child() {
      return name + " (pid " + pid + ")";
    }

    public String describe() {
      return child() + " ended with status " + status;
    }
  }

  /** Starts the replacement of a child. */
  public interface Restart {
    void run() throws IOException;
  }

  /**
   * The delay before a restart: 2, 4, 8, 16, then 30 seconds.
   *
   * @param failures consecutive failures so far
   * @param immediate number of failures after which the process is still restarted at once
   */
  public static long backoffSeconds(int failures, int immediate) {
    int doublings = failures - immediate;
    return doublings <= 0 ? 0 : (long) Math.min(MAX_BACKOFF_SECONDS, Math.pow(2, doublings));
  }

  /** When a replacement starts, for a message. */
  public static String when(long backoffSeconds) {
    return backoffSeconds == 0 ? "now" : "in " + backoffSeconds + " s";
  }

  /** Starts a child unless the run is ending. {@code policy} gets its exit until {@link #close}. */
  public synchronized void start(String name, ProcessBuilder command, Consumer<Exit> policy)
      throws IOException {
    if (ending) {
      return;
    }
    Process process = Platform.current().processes().startStoppable(command);
    running.put(name, process);
    long startedAt = System.nanoTime();
    process.onExit().thenRun(() -> ended(name, process, startedAt, policy));
  }

  private synchronized void ended(
      String name, Process process, long startedAt, Consumer<Exit> policy) {
    running.remove(name, process);
    Double downtime = killed.remove(process);
    if (!closed) {
      Duration uptime = Duration.ofNanos(System.nanoTime() - startedAt);
      policy.accept(new Exit(name, process.pid(), process.exitValue(), uptime, downtime));
    }
  }

  public synchronized void restartAfter(
      double seconds, Restart restart, Consumer<IOException> failed) {
    restarting++;
    timer.schedule(() -> restart(restart, failed), (long) (seconds * 1e9), TimeUnit.NANOSECONDS);
  }

  private synchronized void restart(Restart restart, Consumer<IOException> failed) {
    restarting--;
    try {
      restart.run();
    } catch (IOException e) {
      failed.accept(e);
    }
  }

  /** Repeats a task until {@link #close}, on the thread of the restarts but without the lock. */
  public void every(Duration interval, Runnable task) {
    long millis = interval.toMillis();
    timer.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
  }

  public synchronized int running() {
    return running.size();
  }

  /** The number of children that run or wait for their restart. */
  public synchronized int expected() {
    return running.size() + restarting;
  }

  /**
   * Kills a child immediately.
   *
   * @param downtime seconds until it should be restarted; infinite for never
   * @return false if there is no such child
   */
  public synchronized boolean kill(String name, double downtime) {
    Process process = running.get(name);
    if (process == null) {
      return false;
    }
    killed.put(process, downtime);
    process.destroyForcibly();
    return true;
  }

  /** The run is ending: no child starts from now on. */
  public void stopRestarting() {
    ending = true;
  }

  public boolean ending() {
    return ending;
  }

  /** Asks all children to end, starts no more, and returns those that were running. */
  public synchronized List<Process> stop() {
    ending = true;
    List<Process> left = List.copyOf(running.values());
    left.forEach(Platform.current().processes()::askToStop);
    return left;
  }

  /**
   * Asks all children to end, and kills those that do not.
   *
   * @param patience asked for each child in turn: how many nanoseconds to wait for it
   */
  public void close(LongSupplier patience) {
    synchronized (this) {
      closed = true;
      ending = true;
    }
    timer.shutdownNow();
    for (Process process : stop()) {
      try (var _ =
          LongWait.during(
              "the run's process " + process.pid() + " to end", Notices.printer(System.err))) {
        if (!process.waitFor(patience.getAsLong(), TimeUnit.NANOSECONDS)) {
          process.destroyForcibly();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        process.destroyForcibly();
      }
    }
  }
}
