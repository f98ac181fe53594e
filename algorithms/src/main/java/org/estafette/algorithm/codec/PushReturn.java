package org.estafette.algorithm.codec;

import org.apiguardian.api.API;

/** Why a push had no effect on the server. */
@API(status = API.Status.STABLE)
public enum PushReturn {
  /** The server refused it. */
  REFUSED,
  /**
   * The server or the worker went away before an answer came, and the push is not in the parameters
   * from which its successor started. The built-in worker calls {@link PushCodec#forget} instead,
   * because the run assigns those steps again.
   */
  LOST,
  /** The server has answered a later push of the same worker and accepts no earlier ones. */
  SUPERSEDED
}
