package org.estafette.training.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.estafette.platform.Platform;
import org.estafette.training.invitation.GivenInvitation;

/** A process that runs the user's training script, or an engine. Its output goes to a file. */
record TrainingProcess(
    Platform platform, String name, Path output, long outputOffset, Process process) {
  /** The exit status of a process that a signal has killed is this plus the signal's number. */
  private static final int FIRST_SIGNAL = 128;

  /**
   * Starts the process.
   *
   * @param environment added to this process's own
   * @param output file to which its output is appended
   * @throws ProcessFailure if there is no such program
   */
  static TrainingProcess start(
      Platform platform,
      String name,
      List<String> command,
      Map<String, String> environment,
      Path output) {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    builder.environment().remove(GivenInvitation.VARIABLE); // Programs log their environment.
    platform.scripts().environment().forEach(builder.environment()::putIfAbsent);
    builder.environment().putAll(environment);

    long outputOffset = output.toFile().length();
    try {
      platform.ownerOnly().ensureFile(output);
      Process process = platform.processes().start(builder);
      process.getOutputStream().close(); // It reads nothing from a terminal.
      var _ = process.onExit().thenRun(LogWatch.of(output)::close);
      return new TrainingProcess(platform, name, output, outputOffset, process);
    } catch (IOException e) {
      throw ProcessFailure.lost(
          name + " cannot be started: " + e.getMessage() + " (expected a command after --)", false);
    }
  }

  /** Calls {@code action} once it has ended. */
  void onExit(Runnable action) {
    var _ = process.onExit().thenRun(action);
  }

  /** Whether it exited with the status for Ctrl+C. */
  boolean interrupted() {
    return !process.isAlive() && platform.scripts().interrupted(process.exitValue());
  }

  /** Whether it has exited with an error of its own, and not by a signal. */
  boolean failedByItself() {
    return !process.isAlive() && process.exitValue() > 0 && process.exitValue() < FIRST_SIGNAL;
  }

  /**
   * Waits for its exit, and returns whether that has come in time and with a status other than 0.
   */
  boolean failsWithin(long seconds) {
    try {
      return process.waitFor(seconds, TimeUnit.SECONDS) && process.exitValue() != 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * A failure whose message says what happened, followed by the end of the process's output.
   *
   * @param what such as "closed its connection"; replaced by the exit status if the process has
   *     exited
   * @param worked whether it had done enough to be worth replacing; asked once it has exited
   */
  ProcessFailure failure(String what, BooleanSupplier worked) {
    var _ = failsWithin(2); // The socket closes before the process exits.
    String how = process.isAlive() ? what : describeExit(process.exitValue());
    OutputTail tail = OutputTail.of(output, outputOffset);
    // The last output of a killed process does not explain why it died.
    boolean explained = process.isAlive() ? tail.hung() : failedByItself();
    return ProcessFailure.lost(
        this
            + " "
            + how
            + (explained && !tail.reason().isEmpty() ? ": " + tail.reason() : "")
            + (tail.lines().isEmpty()
                ? "\n  It printed nothing to " + output
                : "\n  " + output + " ends with\n    " + String.join("\n    ", tail.lines())),
        worked.getAsBoolean());
  }

  private String describeExit(int status) {
    return status == 0 ? "ended before the run did" : platform.scripts().describeExit(status);
  }

  /**
   * Signals the process to dump its stack traces, and waits a moment.
   *
   * @param signal that it has asked for; 0 for none
   * @return why this platform cannot; empty if it can
   */
  Optional<String> printStacks(int signal) {
    Optional<String> refusal = platform.scripts().cannotPrintStacks();
    if (signal == 0 || refusal.isPresent()) {
      return refusal;
    }
    try {
      platform.processes().signal(process.pid(), signal);
      Thread.sleep(500);
    } catch (IOException e) {
      // The hang is still reported, without a stack trace.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }

  /** Waits for its end; if it takes longer than {@code seconds}, ends it and its descendants. */
  void end(long seconds) {
    List<ProcessHandle> descendants = process.descendants().toList();
    try {
      if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
        platform.processes().askToStop(process);
        if (!process.waitFor(3, TimeUnit.SECONDS)) {
          process.destroyForcibly();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      process.destroyForcibly();
    }
    // Processes that load data outlive a killed parent for some seconds.
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  /** Kills it and its descendants. */
  void kill() {
    platform.processes().killTree(process);
  }

  @Override
  public String toString() {
    return name + " (pid " + process.pid() + ")";
  }
}
