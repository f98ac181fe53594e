package org.estafette.cli.manage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.cli.print.JoinLines;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --out}, of the commands that make an invitation. */
final class InvitationOutput {
  @Option(
      names = "--out",
      paramLabel = "FILE",
      description =
          "Write the invitation to a new file, for its owner only, instead of printing it.")
  @Nullable Path file;

  /** Call this first, so that no invitation is made in vain. */
  void check() {
    if (file != null
        && (Files.exists(file) || !Files.isWritable(file.toAbsolutePath().resolveSibling("")))) {
      throw new ConfigException(
          "--out " + file + " (expected a new file, in a folder that exists and can be written)");
    }
  }

  /** Prints the command with which a node joins. */
  void deliver(Invitation made) throws IOException {
    if (file != null) {
      InvitationFile.write(file, made);
    }
    System.out.println(
        (file == null ? JoinLines.of(made) : "  join      estafette node --join file:" + file)
            + (made.isPairing() ? " --stay" : ""));
  }
}
