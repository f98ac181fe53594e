package org.estafette.cli.train;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.estafette.cache.NoRoomException;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitCause;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Failures;
import org.estafette.cli.process.RunFailedException;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.monitor.Divergence;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.sweep.SweepFolder;
import org.estafette.training.sweep.SweepPlan;
import org.estafette.training.sweep.Trial;

/**
 * Runs the trials of a sweep, each in a JVM of its own. A trial is then exactly the command that a
 * user would type, and one that runs out of memory or crashes takes nothing with it.
 */
final class TrialRunner {
  private static final int KILLED = 137;

  /** After SIGHUP, SIGINT, SIGTERM or {@code estafette stop}. */
  private static final Set<Integer> STOPPED = Set.of(129, ExitStatus.INTERRUPTED.code(), 143);

  private static final long POLL_MILLIS = 200;

  /** A signal for the whole process group may end the trial before it reaches this process. */
  private static final long SIGNAL_MILLIS = 300;

  /** The same wait after a failed start. It can be longer, because the sweep ends either way. */
  private static final long FAILED_START_MILLIS = 3000;

  /** A failure that is not due to the trial's values, so that every trial would meet it. */
  static final class Obstacle extends Exception {
    private static final long serialVersionUID = 1;

    final int status;

    Obstacle(int status, String message) {
      super(message);
      this.status = status;
    }
  }

  private record Exit(int status, String cause, double seconds) {}

  private final SweepFolder folder;
  private final SweepPlan plan;
  private final CountDownLatch stop = new CountDownLatch(1);

  private final AtomicLong peak = new AtomicLong();

  /** Trials share it, and one that is tried again has it alone. */
  private final ReadWriteLock machine = new ReentrantReadWriteLock(true);

  /** Whether the options that all trials share are known to be valid. */
  private volatile boolean valid;

  TrialRunner(SweepFolder folder, SweepPlan plan) {
    this.folder = folder;
    this.plan = plan;
  }

  /** Ends the current trials without a result; may be called from any thread. */
  void stop() {
    stop.countDown();
  }

  /** The most memory that a trial has held, in bytes. */
  long peak() {
    return peak.get();
  }

  boolean stopped() {
    return stop.getCount() == 0;
  }

  /** Runs a trial on that many cores; empty if it was stopped. Thread-safe. */
  Optional<Trial> run(int number, int cores) throws IOException, InterruptedException, Obstacle {
    Map<String, String> values = plan.design().values(number);
    List<String> command = command(plan.real() ? "train" : "simulate");
    plan.design()
        .settings(number)
        .forEach((key, value) -> command.add("--set=" + key + "=" + value));
    command.add("--out=" + folder.run(number).path().toAbsolutePath());
    Exit exit = attempt(number, command, cores, machine.readLock());
    // Only a second failure, without neighbours, shows that the trial itself needs too much memory.
    if (!stopped() && (exit.status() == KILLED || exit.cause().contains("memory"))) {
      exit = attempt(number, command, ConfiguredThreads.processors(), machine.writeLock());
    }
    if (exit.status() == ExitStatus.OK.code()) {
      valid = true;
      Summary summary = Summary.read(folder.run(number).summary());
      return Optional.of(Trial.of(number, values, summary, exit.seconds()));
    }
    if (!stopped() && isObstacle(number, exit)) {
      throw new Obstacle(exit.status(), exit.cause());
    }
    return stopped()
        ? Optional.empty()
        : Optional.of(Trial.without(number, values, state(exit), exit.seconds(), why(exit)));
  }

  private Exit attempt(int number, List<String> command, int cores, Lock turn)
      throws IOException, InterruptedException {
    turn.lock();
    try {
      folder.discard(number);
      return execute(command, folder.output(number), cores);
    } finally {
      turn.unlock();
    }
  }

  /** The cautions that a trial has printed, such as that a key has no effect. */
  List<Notice> cautions(int number) throws IOException {
    return new String(Files.readAllBytes(folder.output(number)), StandardCharsets.UTF_8)
        .lines()
        .map(Notice::parseIndented)
        .filter(notice -> notice.label() == Label.CAUTION)
        .toList();
  }

  private static Trial.State state(Exit exit) {
    if (exit.status() == ExitStatus.USAGE.code()) {
      return Trial.State.REFUSED;
    }
    return Divergence.findIn(exit.cause()).isPresent() ? Trial.State.DIVERGED : Trial.State.FAILED;
  }

  /** Without the advice to resume, which is for a run of its own. */
  private static String why(Exit exit) {
    return Divergence.findIn(exit.cause()).map(RunFailedException::detailsOf).orElse(exit.cause());
  }

  /** Where the trial's values may be the cause, a dry run without them decides. */
  private boolean isObstacle(int number, Exit exit) throws IOException, InterruptedException {
    int status = exit.status();
    if (status == ExitStatus.PORT.code() || NoRoomException.isFullDisk(exit.cause())) {
      return true;
    }
    boolean files = status == ExitStatus.DATA.code() || status == ExitStatus.CHECKPOINT.code();
    if (!files && (valid || status != ExitStatus.USAGE.code())) {
      return false;
    }
    List<String> command = command("train");
    command.add("--dry-run");
    Path output = folder.runs().resolve(number + ".dry-run.log");
    Platform.current().files().deleteIfExists(output);
    Exit dry = execute(command, output, ConfiguredThreads.processors());
    Platform.current().files().deleteUnlessInUse(output);
    if (dry.status() == ExitStatus.OK.code()) {
      valid = true;
    }
    return dry.status() == status && dry.cause().equals(exit.cause());
  }

  private List<String> command(String name) {
    List<String> command = new ArrayList<>(List.of(name, "--plain"));
    folder.base().ifPresent(file -> command.add(file.toAbsolutePath().toString()));
    command.addAll(plan.arguments());
    return command;
  }

  private Exit execute(List<String> arguments, Path output, int cores)
      throws IOException, InterruptedException {
    List<String> command = ChildJvm.command(output.toAbsolutePath(), ChildJvm.TRIAL_MAIN);
    // Unlike --threads, this stays out of the trial's configuration, which users train later.
    command.add(command.size() - 1, "-XX:ActiveProcessorCount=" + cores);
    command.add(String.valueOf(ProcessHandle.current().pid()));
    Files.createDirectories(folder.runs());
    Path lock = Path.of(output.toAbsolutePath() + ".lock");
    command.add(lock.toString());
    command.addAll(arguments);
    long began = System.nanoTime();
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(Path.of(plan.directory()).toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    Process process;
    try {
      process = Platform.current().processes().start(builder);
    } catch (IOException e) {
      // Ctrl+C also ends the JDK's helper that starts a process, and the JDK then blames itself.
      if (stop.await(FAILED_START_MILLIS, TimeUnit.MILLISECONDS)) {
        return new Exit(ExitStatus.INTERRUPTED.code(), "", 0);
      }
      throw e;
    }
    try {
      process.getOutputStream().close();
      while (!stopped() && !process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        peak.accumulateAndGet(
            Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .mapToLong(p -> Platform.current().memory().resident(p.pid()))
                .sum(),
            Math::max);
      }
    } finally {
      Platform.current().processes().killTree(process);
    }
    int status = process.waitFor();
    Platform.current().files().deleteUnlessInUse(lock);
    double seconds = Math.round((System.nanoTime() - began) / 1e6) / 1e3;
    if (status == ExitStatus.OK.code()) {
      return new Exit(status, "", seconds);
    }
    if (stop.await(SIGNAL_MILLIS, TimeUnit.MILLISECONDS) || STOPPED.contains(status)) {
      stop();
    }
    String cause = String.join("\n", ExitCause.of(status, output, 0));
    return new Exit(status, cause.replaceFirst("^" + Failures.PREFIX, ""), seconds);
  }
}
