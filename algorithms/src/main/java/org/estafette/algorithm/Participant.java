package org.estafette.algorithm;

import org.apiguardian.api.API;

/**
 * One side of an algorithm, without I/O: it receives events and answers with effects. A participant
 * is used by one thread at a time and must not keep a reference to the effects.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface Participant extends AutoCloseable {
  /** Handles one event. */
  void on(Event event, Effects effects);

  /** Releases the leases it holds; by default there are none. */
  @Override
  default void close() {}
}
