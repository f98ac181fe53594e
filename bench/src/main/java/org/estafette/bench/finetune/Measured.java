package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What a whole command cost, from its start to its exit.
 *
 * @param seconds on the clock
 * @param peakBytes the most resident memory of its processes together
 */
public record Measured(double seconds, long peakBytes) {
  private static final long POLL_MILLIS = 100;

  /** Our exit status after a signal and the checkpoint that follows it. */
  private static final int INTERRUPTED = 130;

  @FunctionalInterface
  interface Enough {
    boolean now() throws IOException;
  }

  /**
   * Runs a command to its end.
   *
   * @param log receives its output
   * @throws IOException if it fails
   */
  public static Measured run(List<String> command, Path log)
      throws IOException, InterruptedException {
    return runUntil(command, log, () -> false);
  }

  /** As {@link #run}, but sends SIGTERM once the command has run for long enough. */
  static Measured runUntil(List<String> command, Path log, Enough enough)
      throws IOException, InterruptedException {
    boolean stopped = false;
    long start = System.nanoTime();
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    long peak = 0;
    try {
      while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        Stream<ProcessHandle> all =
            Stream.concat(Stream.of(process.toHandle()), process.descendants());
        peak = Math.max(peak, all.mapToLong(Measured::peakOf).sum());
        if (!stopped && enough.now()) {
          stopped = true;
          process.destroy();
        }
      }
    } finally {
      process.destroy();
    }
    if (process.exitValue() != (stopped ? INTERRUPTED : 0)) {
      throw new IOException(
          String.join(" ", command) + " ended with status " + process.exitValue() + "; see " + log);
    }
    return new Measured((System.nanoTime() - start) / 1e9, peak);
  }

  public ObjectNode figures() {
    return Workspace.JSON
        .createObjectNode()
        .put(Results.SECONDS, seconds)
        .put(Results.PEAK, peakBytes);
  }

  /** The kernel's high-water mark, which misses no peak between two polls. */
  private static long peakOf(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "status")).stream()
          .filter(line -> line.startsWith("VmHWM:"))
          .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
          .sum();
    } catch (IOException ended) {
      return 0;
    }
  }
}
