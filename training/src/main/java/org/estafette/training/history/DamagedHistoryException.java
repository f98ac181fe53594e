package org.estafette.training.history;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a line of a history is invalid or was changed. */
public final class DamagedHistoryException extends IOException {
  private static final long serialVersionUID = 1;

  DamagedHistoryException(Path file, int line, String detail) {
    super(file + ", line " + line + ": " + detail);
  }
}
