package org.estafette.algorithm.server;

import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.Mean;

/**
 * The settings of a server's synchronous rounds.
 *
 * @param averaging how pushes are weighted, for aggregation rules that use weights
 * @param quorum the number of workers for which the first round waits
 * @param quorumSeconds the time after which the first round begins without a quorum
 */
public record RoundTerms(
    Averaging averaging, Aggregation aggregation, int quorum, double quorumSeconds) {
  public static RoundTerms mean(int quorum, double quorumSeconds) {
    return new RoundTerms(Averaging.UNIFORM, new Mean(), quorum, quorumSeconds);
  }
}
