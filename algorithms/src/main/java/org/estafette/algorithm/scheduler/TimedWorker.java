package org.estafette.algorithm.scheduler;

import org.jspecify.annotations.Nullable;

/** A worker of a server or a peer, as the {@link Roster} sees it. */
public interface TimedWorker {
  StepTimes steps();

  /** The worker's link, which the roster has created. */
  Link link();

  /** The rounds that it has begun. */
  long rounds();

  /** The most parts into which its trainer can divide a batch. */
  int parts();

  /** Whether other workers can take its samples, so that it may be told to wait. */
  boolean mayWait();

  /** Whether it is in the run, and not in quarantine. */
  boolean usable();

  /** The decision by which the worker waits at present; null if it does not wait. */
  @Nullable Wait setAside();

  /** The round that it is training; null if there is none, or if its start is not known. */
  default @Nullable Round out() {
    return null;
  }

  /** Whether it is in quarantine, or its latest push was bad. */
  default boolean suspect() {
    return false;
  }

  /** Whether its round will not count, because the others have gone on without it. */
  default boolean overtaken() {
    return false;
  }

  /** Its steps on whole batches per second; NaN if that is not known. */
  default double speed() {
    return 1 / steps().step();
  }
}
