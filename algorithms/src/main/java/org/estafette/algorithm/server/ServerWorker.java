package org.estafette.algorithm.server;

import org.apiguardian.api.API;
import org.estafette.algorithm.Participant;

/**
 * A worker of a global model, as drivers see it: {@link LocalSgdWorker}, or a user's own
 * participant, which usually wraps one. It receives {@code Started} once per incarnation; a
 * replacement is a new object.
 */
@API(status = API.Status.STABLE)
public interface ServerWorker extends Participant {
  /**
   * The state that lets a simulated run resume exactly. Read only {@linkplain #atRest at rest}; the
   * vectors are not copied.
   */
  WorkerState state();

  /** Restores a saved state instead of {@code Started}; copies the vectors. */
  void restore(WorkerState state);

  /** Whether {@link #state} is complete at this moment. */
  boolean atRest();
}
