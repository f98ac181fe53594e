package org.estafette.algorithm.server;

/** Result of a request to release a worker from quarantine. */
public enum Release {
  /** Released: its next round counts again. */
  DONE,
  /** No such worker has ever joined. */
  UNKNOWN_WORKER,
  /** The worker is not in quarantine. */
  NOT_IN_QUARANTINE
}
