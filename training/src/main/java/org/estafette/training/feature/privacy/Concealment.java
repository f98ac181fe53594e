package org.estafette.training.feature.privacy;

import java.util.List;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.TensorSpec;

/** The service that keeps a worker's pushes, or some of its tensors, from the server. */
public interface Concealment {
  /**
   * A server that sees only the sum of a round.
   *
   * @param range of the values that can be masked
   */
  Server unmasking(Server rounds, double range);

  /**
   * A worker that masks its pushes.
   *
   * @param secret from which the masks are derived
   * @param clip the largest norm of a push; may be infinite
   */
  ServerWorker masking(ServerWorker plain, byte[] secret, double range, double clip);

  /** A worker that trains these tensors, but never shares them. */
  ServerWorker keeping(ServerWorker plain, List<TensorSpec> personal);
}
