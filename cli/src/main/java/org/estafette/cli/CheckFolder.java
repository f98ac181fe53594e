package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.estafette.cli.process.ExitCause;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.invitation.GivenInvitation;

/** A temporary folder for a check of this machine, and the processes that the check starts. */
record CheckFolder(Path path) {
  /** Enough for an emulated processor. */
  private static final Duration PATIENCE = Duration.ofMinutes(20);

  static CheckFolder create() throws IOException {
    return new CheckFolder(Files.createTempDirectory("estafette-check-").toRealPath());
  }

  /** Where the process of that name prints. */
  Path output(String name) {
    return path.resolve(name + ".out");
  }

  Path log(String name) {
    return path.resolve(name + ".log");
  }

  /** Runs a process to its end, and throws with the cause unless its status is 0. */
  void run(String name, List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output(name).toFile());
    builder.environment().remove(GivenInvitation.VARIABLE);
    Process process = Platform.current().processes().start(builder);
    try {
      if (!process.waitFor(PATIENCE.toMinutes(), TimeUnit.MINUTES)) {
        throw new IOException("no result after " + PATIENCE.toMinutes() + " minutes");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      if (process.isAlive()) {
        Platform.current().processes().killTree(process);
      }
    }
    int status = process.exitValue();
    if (status != 0) {
      throw new IOException(
          Texts.format(
              "its process ended with status %s\n%s",
              status, String.join("\n", ExitCause.of(status, output(name), 0))));
    }
  }

  /** Files that Windows still holds are left, as they say nothing about the check. */
  void delete() throws IOException {
    Platform.current().files().deleteTreeUnlessInUse(path);
  }
}
