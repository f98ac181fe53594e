package org.estafette.cli.train;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Supervisor;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.fault.CrashInjection;
import org.estafette.training.record.RunFolder;

/**
 * Starts the processes that may run the server, and replaces those that die. The run is over when
 * one of them has written its summary; the result is the exit status of the last server's process.
 */
final class ServerChildren implements AutoCloseable {
  private static final int MAX_CONSECUTIVE_FAILURES = 20;
  private static final long SHUTDOWN_SECONDS = 15;

  private final RunFolder folder;
  private final List<String> options;
  private final Consumer<Notice> notices;
  private final Consumer<String> dead;
  private final String[] crashPoints =
      System.getProperty(CrashInjection.PROPERTY, "").split(",", -1); // one entry for each process
  private final Supervisor supervisor = new Supervisor();
  private final CompletableFuture<Integer> result = new CompletableFuture<>();
  private final AtomicInteger started = new AtomicInteger();
  private int consecutive;

  /** Each process gets the {@code options}; {@code dead} gets the cluster role of one that dies. */
  ServerChildren(
      RunFolder folder, List<String> options, Consumer<Notice> notices, Consumer<String> dead) {
    this.folder = folder;
    this.options = options;
    this.notices = notices;
    this.dead = dead;
  }

  /**
   * Starts the first process. The standby processes follow once it has the server, so that they do
   * not slow down its start.
   */
  void start(int standby) throws IOException {
    long before = ServerGenerations.newestIn(folder.checkpoints());
    start();
    AtomicInteger left = new AtomicInteger(standby);
    supervisor.every(
        Duration.ofMillis(300),
        () -> {
          try {
            if (left.get() > 0 && ServerGenerations.newestIn(folder.checkpoints()) > before) {
              left.decrementAndGet();
              start();
            }
          } catch (IOException e) {
            notices.accept(Notice.plain("cannot start a standby process: " + e.getMessage()));
          }
        });
  }

  private void start() throws IOException {
    int number = started.getAndIncrement();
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
    supervisor.start(role, new ProcessBuilder(command).inheritIO(), this::ended);
  }

  private void ended(Supervisor.Exit exit) {
    int status = exit.status();
    boolean none = supervisor.running() == 0;
    boolean over = Files.exists(folder.summary());
    if (ExitStatus.isPermanent(status) || (over && (none || wasLastServer(exit.pid())))) {
      finish(status);
    } else if (over) {
      // A standby process or a superseded server. The current server's process determines the
      // result.
      if (status != ExitStatus.OK.code()) {
        notices.accept(Notice.plain(exit.describe()));
      }
    } else if (supervisor.ending()) {
      if (none) {
        finish(ExitStatus.INTERRUPTED.code());
      }
    } else if (status != ExitStatus.OK.code() || none) {
      // A standby process may exit normally when the run ends, shortly before the summary is
      // written.
      dead.accept(exit.name());
      replace(exit, none);
    }
  }

  /** Whether the process had the server last; true if that is unknown. */
  private boolean wasLastServer(long pid) {
    try {
      OptionalLong holder = ServerGenerations.process(folder.checkpoints());
      return holder.isEmpty() || holder.getAsLong() == pid;
    } catch (IOException e) {
      return true;
    }
  }

  private void replace(Supervisor.Exit exit, boolean noneLeft) {
    consecutive = exit.failuresInARow(consecutive);
    if (consecutive > MAX_CONSECUTIVE_FAILURES) {
      notices.accept(
          Notice.plain(
              Texts.format(
                  "%s ended with status %d, the %dth in a row: giving up",
                  exit.name(), exit.status(), consecutive)));
      finish(ExitStatus.RUN.code());
      return;
    }
    long backoff = Supervisor.backoffSeconds(consecutive, 4);
    notices.accept(
        Notice.plain(
            exit.describe()
                + (noneLeft ? "; a new one starts " : "; another stands by, a new one starts ")
                + Supervisor.when(backoff)));
    supervisor.restartAfter(
        (double) backoff,
        this::start,
        e -> {
          notices.accept(Notice.plain("cannot start a server process: " + e.getMessage()));
          finish(ExitStatus.RUN.code());
        });
  }

  private void finish(int status) {
    supervisor.stopRestarting();
    result.complete(status);
  }

  /** Asks all processes to end; {@link #result} follows. */
  void end() {
    if (supervisor.stop().isEmpty()) {
      finish(ExitStatus.INTERRUPTED.code());
    }
  }

  CompletableFuture<Integer> result() {
    return result;
  }

  /** Asks the standby processes to end and kills those that do not. */
  @Override
  public void close() {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(SHUTDOWN_SECONDS);
    supervisor.close(() -> Math.max(1, until - System.nanoTime()));
  }
}
