package org.estafette.format;

import java.io.IOException;

/** Thrown if a file of a model is missing, corrupt or unsupported; the message names it. */
public class ModelFileException extends IOException {
  public ModelFileException(String message) {
    super(message);
  }

  public ModelFileException(String message, Throwable cause) {
    super(message, cause);
  }
}
