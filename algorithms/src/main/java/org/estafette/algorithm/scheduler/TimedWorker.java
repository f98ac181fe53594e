package org.estafette.algorithm.scheduler;

import org.jspecify.annotations.Nullable;

/** A worker of a server or a peer, as the {@link Roster} sees it. */
public interface TimedWorker {
  /** What has been measured of its steps. */
  StepTimes steps();

  /** Its link, which the roster has made. */
  Link link();

  /** The rounds that it has begun. */
  long rounds();

  /** The most parts into which its trainer can divide a batch. */
  int parts();

  /** Whether the others can take its samples. */
  boolean mayWait();

  /** Whether it is in the run, and not in quarantine. */
  boolean usable();

  /** The roster's latest decision, if that has been carried out and the worker waits. */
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
