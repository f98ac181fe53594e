package org.estafette.algorithm.train;

import java.util.SequencedMap;
import org.apiguardian.api.API;
import org.estafette.memory.FlatVector;

/**
 * The server's side of an inner optimizer whose synchronous rounds take several exchanges, or
 * phases. At each the workers are sent a vector, and the mean of their answers comes back. Phase 0
 * sends the parameters; the last one ends with the round's pseudo-gradient. The workers' side is
 * {@link InnerOptimizer.Step#exchange}.
 */
@API(status = API.Status.STABLE)
public interface RoundStages {
  /** Phases of a round, at least 2. */
  int count();

  /** Local steps charged to the run's budget for a worker's part of a phase. */
  default int steps(int phase, int localSteps) {
    return localSteps;
  }

  /** The vector sent to the workers at a phase after 0. */
  FlatVector broadcast(int phase);

  /**
   * Takes the mean of the answers.
   *
   * @param round number of the round, from 0
   * @param parameters of the server, not to be changed
   * @param mean may be changed
   * @return at the last phase, the pseudo-gradient for the outer optimizer; otherwise not used
   */
  FlatVector reduce(int phase, long round, FlatVector parameters, FlatVector mean);

  /** The vectors to save, by name. */
  SequencedMap<String, FlatVector> vectors();
}
