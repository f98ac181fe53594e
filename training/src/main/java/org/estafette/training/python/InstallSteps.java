package org.estafette.training.python;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.estafette.format.download.Retries;
import org.estafette.platform.Platform;

/**
 * Runs the programs of an installation one after the other, so that none outlives it. The caller
 * holds the installation's lock.
 *
 * @param folder their working folder, which gets their log
 */
record InstallSteps(Path folder, Map<String, String> environment) {
  private static final int QUOTED_LINES = 8;

  /** A program has ended with an error. The message is the end of its output. */
  static final class Failed extends IOException {
    private static final long serialVersionUID = 1;

    Failed(String message) {
      super(message);
    }
  }

  private Path running() {
    return folder.resolve("running");
  }

  private static String identity(ProcessHandle process) {
    return process.pid() + " " + process.info().startInstant().map(Object::toString).orElse("?");
  }

  /** An installer that was killed leaves its program, which would write into our environment. */
  void endOrphan() throws IOException {
    String noted = Files.exists(running()) ? Files.readString(running()) : "";
    if (noted.matches("\\d{1,18} \\d.*")) {
      ProcessHandle.of(Long.parseLong(noted.split(" ", -1)[0]))
          .filter(process -> identity(process).equals(noted) || worksHere(process))
          .ifPresent(orphan -> {
            // The parent first, or it would go on when its children have died.
            List<ProcessHandle> children = orphan.descendants().toList();
            orphan.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            var _ = orphan.onExit().completeOnTimeout(orphan, 2, TimeUnit.SECONDS).join();
          });
    }
  }

  /** On Linux, the time of a process's start moves when the clock is set. */
  private boolean worksHere(ProcessHandle process) {
    String environment = folder.resolveSibling("venv").toString();
    return Platform.current().processes().commandLine(process).stream()
        .anyMatch(word -> word.startsWith(environment));
  }

  /** Runs a program, and calls {@code meanwhile} every two seconds. */
  void run(List<String> command, Runnable meanwhile) throws IOException {
    Path log = folder.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process = Platform.current().processes().start(builder);
    Thread kill = new Thread(() -> Platform.current().processes().killTree(process));
    try {
      Runtime.getRuntime().addShutdownHook(kill);
      process.getOutputStream().close();
      Files.writeString(running(), identity(process.toHandle()));
      while (!process.waitFor(2, TimeUnit.SECONDS)) {
        meanwhile.run();
      }
      Runtime.getRuntime().removeShutdownHook(kill);
    } catch (InterruptedException e) {
      throw Retries.interrupted();
    } catch (IllegalStateException ending) {
      throw new InterruptedIOException("interrupted");
    } finally {
      if (process.isAlive()) {
        Platform.current().processes().killTree(process);
      }
    }
    if (Platform.current().scripts().interrupted(process.exitValue())) {
      throw new InterruptedIOException("interrupted");
    }
    if (process.exitValue() != 0) {
      throw new Failed(quote(log, process.exitValue()));
    }
  }

  private static String quote(Path log, int status) throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> !line.isBlank() && !line.strip().matches("Download(ing|ed) .*"))
            .toList();
    return lines.isEmpty()
        ? "  it " + Platform.current().scripts().describeExit(status)
        : lines.stream()
            .skip(Math.max(0, lines.size() - QUOTED_LINES))
            .map(line -> "  " + line)
            .collect(Collectors.joining("\n"));
  }
}
