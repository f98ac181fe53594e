package org.estafette.actor.server;

import java.nio.file.Path;
import org.estafette.actor.protocol.RunEnd;
import org.jspecify.annotations.Nullable;

/**
 * How a run ended.
 *
 * @param checkpoint the last checkpoint; null if none could be written
 * @param failure why the last checkpoint could not be written; empty if it was
 */
public record RunResult(RunEnd end, @Nullable Path checkpoint, String failure) {
  public boolean finished() {
    return end instanceof RunEnd.Finished;
  }

  public boolean stopped() {
    return end instanceof RunEnd.Stopped;
  }

  public String reason() {
    return end.reason();
  }
}
