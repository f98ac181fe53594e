package org.estafette.algorithm.server;

import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.Mean;

/**
 * What a server's synchronous rounds are like.
 *
 * @param averaging how pushes are weighted, for aggregation rules that use weights
 * @param aggregation combines a round's pushes into one
 * @param quorum the workers for which the first round waits
 * @param quorumSeconds after which it begins with those that are present
 */
public record RoundTerms(
    Averaging averaging, Aggregation aggregation, int quorum, double quorumSeconds) {
  /** Rounds that take the plain mean, as in DiLoCo. */
  public static RoundTerms mean(int quorum, double quorumSeconds) {
    return new RoundTerms(Averaging.UNIFORM, new Mean(), quorum, quorumSeconds);
  }
}
