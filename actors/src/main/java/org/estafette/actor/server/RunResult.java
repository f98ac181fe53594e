package org.estafette.actor.server;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How a run ended.
 *
 * @param reason {@link RunActor#FINISHED}, or why it ended before its token budget was used up
 * @param checkpoint the last checkpoint; null if none could be written
 * @param failure why the last checkpoint could not be written; empty if it was
 */
public record RunResult(String reason, @Nullable Path checkpoint, String failure) {
  /** Whether the run used up its budget. */
  public boolean finished() {
    return reason.equals(RunActor.FINISHED);
  }

  /** Whether somebody stopped it by a command. */
  public boolean stopped() {
    return reason.startsWith(RunActor.STOPPED_BY);
  }
}
