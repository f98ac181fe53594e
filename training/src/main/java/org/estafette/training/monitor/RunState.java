package org.estafette.training.monitor;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The state of a run. */
public enum RunState {
  /** No worker has begun a round yet. */
  WAITING,
  /** Workers are training. */
  TRAINING,
  /** Paused by a user: workers keep their state and take no steps. */
  PAUSED,
  /** Updates are no longer accepted; the last validation and checkpoint are in progress. */
  STOPPING,
  /** The run has ended. */
  ENDED;

  /** Its name in JSON. */
  @JsonValue
  public String json() {
    return name().toLowerCase(Locale.ROOT);
  }
}
