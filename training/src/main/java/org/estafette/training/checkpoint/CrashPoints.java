package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Called just before each change to the file system, so that tests can simulate a crash between any
 * two changes.
 */
@FunctionalInterface
interface CrashPoints {
  CrashPoints NONE = (step, path) -> {};

  enum Step {
    MAKE_FOLDER,
    OPEN,
    WRITE,
    FORCE,
    FORCE_FOLDER,
    RENAME,
    DELETE
  }

  /** Called before the change to that file or folder. */
  void before(Step step, Path path) throws IOException;
}
