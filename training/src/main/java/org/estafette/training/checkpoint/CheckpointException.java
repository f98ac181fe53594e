package org.estafette.training.checkpoint;

import org.estafette.format.ModelFileException;

/** Thrown if a checkpoint cannot be written or is corrupt. */
public final class CheckpointException extends ModelFileException {
  private static final long serialVersionUID = 1;

  public CheckpointException(String message) {
    super(message);
  }

  public CheckpointException(String message, Throwable cause) {
    super(message, cause);
  }
}
