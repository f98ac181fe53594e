package org.estafette.algorithm.server;

import org.apiguardian.api.API;

/**
 * The former name of {@link LocalSgdWorker}, kept for existing classes.
 *
 * @deprecated use {@link LocalSgdWorker}, which serves synchronous runs as well
 */
@API(status = API.Status.DEPRECATED)
@Deprecated
public final class AsyncWorker extends LocalSgdWorker {
  /** See {@link LocalSgdWorker#LocalSgdWorker}. */
  public AsyncWorker(long run, double patience, double secondsPerStep) {
    super(run, patience, secondsPerStep);
  }
}
