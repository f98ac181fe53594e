package org.estafette.training.invitation;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.estafette.training.security.SecretFiles;

/** The file of a {@link Register}, which several processes read and change. Not thread-safe. */
final class RegisterFile {
  static final String NAME = "invitations.json";

  private final Path file;
  private byte[] seen = {};
  private Register parsed = Register.EMPTY;

  RegisterFile(Path folder) {
    this.file = folder.resolve(NAME);
  }

  boolean exists() {
    return Files.exists(file);
  }

  /** The register as it is now; without the file, an empty one. */
  Register read() throws IOException {
    byte[] content;
    try {
      content = Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      return Register.EMPTY;
    }
    if (content.length == 0 || !Arrays.equals(content, seen)) {
      try {
        parsed = Register.parse(content);
      } catch (IOException e) {
        throw new IOException(
            file
                + " is damaged (expected the JSON that `estafette invite` writes); delete it, which"
                + " revokes all invitations, and resume the run with --invite or pair the machines"
                + " again",
            e);
      }
      seen = content;
    }
    return parsed;
  }

  /** Replaces the file, while no other process does. */
  Register change(UnaryOperator<Register> how) throws IOException {
    // A JVM cannot wait for a file lock that it holds itself.
    synchronized (RegisterFile.class) {
      try (FileChannel lock =
          FileChannel.open(
              file.resolveSibling("invitations.lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE)) {
        try {
          lock.lock();
        } catch (IOException e) {
          // Lustre may be mounted without locks. The file is still replaced whole.
          if (!lock.isOpen()) {
            throw e;
          }
        }
        Register changed = how.apply(read());
        SecretFiles.replace(file, changed.json());
        return changed;
      }
    }
  }
}
