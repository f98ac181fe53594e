package org.estafette.training.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.estafette.platform.Platform;

/** Writes and deletes files that only their owner may read. */
public final class SecretFiles {
  private SecretFiles() {}

  /** Replaces a file atomically. Other users can never read it, not even briefly. */
  public static void replace(Path file, String content) throws IOException {
    Path temporary = file.resolveSibling("." + file.getFileName() + "-" + UUID.randomUUID());
    try {
      KeyFolderWriter.write(temporary, content);
      Platform.current().files().replace(temporary, file);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Deletes a folder with all that is in it, if it exists. */
  public static void delete(Path folder) throws IOException {
    Platform.current().files().deleteTree(folder);
  }
}
