package org.estafette.lab.soak;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/** An {@code estafette train} in a separate process. */
final class LaunchedRun implements AutoCloseable {
  private final Path folder;
  private final Path output;
  private final Process process;
  private final Thread atExit = new Thread(this::end, "soak-end");

  /**
   * Starts the process.
   *
   * @param command of this program, up to the arguments for Estafette itself
   * @param output file for what it prints
   */
  LaunchedRun(List<String> command, List<String> options, Path folder, Path output)
      throws IOException {
    this.folder = folder;
    this.output = output;
    List<String> all = new ArrayList<>(command);
    all.add("train");
    all.addAll(options);
    all.addAll(List.of("--out", folder.toString(), "--plain"));
    this.process =
        new ProcessBuilder(all).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    // Without this hook the run's processes would continue after the soak test was interrupted.
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  ProcessHandle handle() {
    return process.toHandle();
  }

  boolean alive() {
    return process.isAlive();
  }

  /** The exit status; null if the process has not ended within {@code seconds}. */
  @Nullable Integer await(long seconds) throws InterruptedException {
    return process.waitFor(seconds, TimeUnit.SECONDS) ? (Integer) process.exitValue() : null;
  }

  JsonNode summary() throws IOException {
    Path summary = folder.resolve("summary.json");
    if (!Files.isRegularFile(summary)) {
      throw new IOException("no " + summary + "; " + output + " ends with: " + lastLines());
    }
    return new ObjectMapper().readTree(summary.toFile());
  }

  private String lastLines() throws IOException {
    List<String> lines = Files.readAllLines(output);
    return String.join(" | ", lines.subList(Math.max(0, lines.size() - 5), lines.size()));
  }

  /** Ends the process and its children, by force if necessary. */
  @Override
  public void close() {
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, so the hook does the same.
    }
  }

  private void end() {
    if (!process.isAlive()) {
      return;
    }
    List<ProcessHandle> children = process.descendants().toList();
    Platform.current().processes().askToStop(process);
    try {
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      process.destroyForcibly();
    }
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
