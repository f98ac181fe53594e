package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.estafette.actor.checkpoint.FencingEpochs;
import org.estafette.actor.fault.CrashInjection;
import org.estafette.actor.record.RunFolder;

/**
 * Starts the processes that may run the server, and replaces those that die. The run is over when
 * one of them has written its summary; the result is the exit status of the last server's process.
 */
final class ServerSupervisor implements AutoCloseable {
  private static final int MAX_CONSECUTIVE_FAILURES = 20;
  private static final long SHUTDOWN_SECONDS = 15;

  private final RunFolder folder;
  private final List<String> options;
  private final Consumer<String> message;
  private final Consumer<String> dead;
  private final String[] crashPoints =
      System.getProperty(CrashInjection.PROPERTY, "").split(",", -1); // one entry for each process
  private final Map<Process, String> running = new HashMap<>();
  private final CompletableFuture<Integer> result = new CompletableFuture<>();
  private final ScheduledExecutorService restarts =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("estafette-server-restarts").daemon().factory());
  private int started;
  private int consecutive;
  private boolean ending;
  private boolean closed;

  /**
   * @param options for the command of each process
   * @param dead called with the cluster role of a process that has died
   */
  ServerSupervisor(
      RunFolder folder, List<String> options, Consumer<String> message, Consumer<String> dead) {
    this.folder = folder;
    this.options = options;
    this.message = message;
    this.dead = dead;
  }

  /**
   * Starts the first process. The standby processes follow once it has the server, so that they do
   * not slow down its start.
   */
  void start(int standby) throws IOException {
    long before = FencingEpochs.newestIn(folder.checkpoints());
    start();
    restarts.scheduleWithFixedDelay(
        new Runnable() {
          private int left = standby;

          @Override
          public void run() {
            try {
              if (left > 0 && FencingEpochs.newestIn(folder.checkpoints()) > before) {
                left--;
                start();
              }
            } catch (IOException e) {
              message.accept("  cannot start a standby process: " + e.getMessage());
            }
          }
        },
        300,
        300,
        TimeUnit.MILLISECONDS);
  }

  private synchronized void start() throws IOException {
    if (closed || ending || result.isDone()) {
      return;
    }
    int number = started++;
    String role = "server-" + number;
    List<String> flags =
        number < crashPoints.length && !crashPoints[number].isEmpty()
            ? List.of("-D" + CrashInjection.PROPERTY + "=" + crashPoints[number])
            : List.of();
    List<String> command =
        new ArrayList<>(ChildJvm.command(folder.logs().resolve(role + ".log"), flags));
    command.add("host");
    command.addAll(options);
    command.addAll(List.of("--role", role));
    Process process = new ProcessBuilder(command).inheritIO().start();
    running.put(process, role);
    long at = System.nanoTime();
    process.onExit().thenAccept(p -> ended(p, at));
  }

  private synchronized void ended(Process process, long startedAt) {
    String role = running.remove(process);
    if (closed || role == null) {
      return;
    }
    int status = process.exitValue();
    boolean none = running.isEmpty();
    boolean over = Files.exists(folder.summary());
    if (ExitStatus.isPermanent(status) || (over && (none || wasLastServer(process)))) {
      result.complete(status);
    } else if (over) {
      // A standby process or a superseded server. The current server's process determines the
      // result.
      if (status != ExitStatus.OK.code()) {
        message.accept(exitMessage(role, process, status));
      }
    } else if (ending) {
      if (none) {
        result.complete(ExitStatus.INTERRUPTED.code());
      }
    } else if (status != ExitStatus.OK.code() || none) {
      // A standby process may exit normally when the run ends, shortly before the summary is
      // written.
      dead.accept(role);
      restart(process, role, status, System.nanoTime() - startedAt > TimeUnit.MINUTES.toNanos(1));
    }
  }

  private static String exitMessage(String role, Process process, int status) {
    return String.format(
        Locale.ROOT, "  %s (pid %d) ended with status %d", role, process.pid(), status);
  }

  /** Whether the process had the server last; true if that is unknown. */
  private boolean wasLastServer(Process process) {
    try {
      OptionalLong holder = FencingEpochs.process(folder.checkpoints());
      return holder.isEmpty() || holder.getAsLong() == process.pid();
    } catch (IOException e) {
      return true;
    }
  }

  private void restart(Process process, String role, int status, boolean wasStable) {
    consecutive = wasStable ? 1 : consecutive + 1;
    if (consecutive > MAX_CONSECUTIVE_FAILURES) {
      message.accept(
          "  "
              + role
              + " ended with status "
              + status
              + ", the "
              + consecutive
              + "th in a row: giving up");
      result.complete(ExitStatus.RUN.code());
      return;
    }
    long backoff = ChildJvm.backoffSeconds(consecutive, 4);
    message.accept(
        exitMessage(role, process, status)
            + (running.isEmpty() ? "; a new one starts " : "; another stands by, a new one starts ")
            + (backoff == 0 ? "now" : "in " + backoff + " s"));
    restarts.schedule(
        () -> {
          try {
            start();
          } catch (IOException e) {
            message.accept("  cannot start a server process: " + e.getMessage());
            result.complete(ExitStatus.RUN.code());
          }
        },
        backoff,
        TimeUnit.SECONDS);
  }

  /** Asks all processes to end; {@link #result} follows. */
  synchronized void end() {
    ending = true;
    if (running.isEmpty()) {
      result.complete(ExitStatus.INTERRUPTED.code());
    }
    running.keySet().forEach(Process::destroy);
  }

  /** The exit status of the run. */
  CompletableFuture<Integer> result() {
    return result;
  }

  /** Asks the standby processes to end and kills those that do not. */
  @Override
  public void close() {
    List<Process> left;
    synchronized (this) {
      closed = true;
      left = List.copyOf(running.keySet());
    }
    restarts.shutdownNow();
    left.forEach(Process::destroy);
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(SHUTDOWN_SECONDS);
    left.forEach(p -> ChildJvm.awaitOrKill(p, Math.max(1, until - System.nanoTime())));
  }
}
