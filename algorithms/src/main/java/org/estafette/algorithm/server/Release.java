package org.estafette.algorithm.server;

/** Result of a request to release a worker from quarantine. */
public enum Release {
  DONE,
  UNKNOWN_WORKER,
  NOT_IN_QUARANTINE
}
