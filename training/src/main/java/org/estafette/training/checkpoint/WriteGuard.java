package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Called before each change that a {@link CheckpointStore} makes on disk. It can refuse the change
 * if this process may no longer write.
 */
@FunctionalInterface
public interface WriteGuard {
  WriteGuard NONE = (step, path) -> {};

  /**
   * Called before a change.
   *
   * @param step {@code make-folder}, {@code open}, {@code write}, {@code force}, {@code
   *     force-folder}, {@code rename} or {@code delete}
   * @throws IOException to refuse the change: the checkpoint is not written, and existing ones are
   *     kept
   */
  void before(String step, Path path) throws IOException;

  /** Checks the server's generation before a checkpoint is started, and before it is published. */
  static WriteGuard of(ServerGenerations.Claim claim) {
    return (step, path) -> {
      if (step.equals("make-folder") || step.equals("rename")) {
        claim.check();
      }
    };
  }

  /** Checks this guard, then the next one. */
  default WriteGuard and(WriteGuard next) {
    return (step, path) -> {
      before(step, path);
      next.before(step, path);
    };
  }
}
