package org.estafette.training.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/** Checks whether others can read a file with a secret. */
public final class SecretFilePermissions {
  private SecretFilePermissions() {}

  /** A warning with the remedy; null if there is no problem. */
  public static @Nullable String warning(Path file) {
    try {
      return Files.exists(file) ? Platform.current().ownerOnly().exposure(file) : null;
    } catch (IOException | UnsupportedOperationException e) {
      return file + ": its permissions cannot be read: " + e.getMessage();
    }
  }
}
