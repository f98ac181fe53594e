package org.estafette.algorithm;

/**
 * Sender and context of a message. (run, sender, incarnation, sequence) is unique: a second message
 * with the same four is a duplicate.
 *
 * @param run the run's number; messages of other runs are refused
 * @param incarnation the sender's incarnation, higher after each restart
 * @param sequence counts the sender's messages within an incarnation, from 1
 * @param epoch the server's fencing epoch as the sender knows it; between workers without a server,
 *     the epoch of the graph
 * @param version in a model: the server's version; in a push: the version that the round started
 *     from; between workers without a server: rounds since the graph's epoch began, which matches
 *     neighbours' messages of the same round
 * @param round counts the worker's rounds
 */
public record Header(
    long run, PeerId sender, int incarnation, long sequence, long epoch, long version, long round) {

  /** The generation of the server or graph, which is stored as {@link #epoch}. */
  public long generation() {
    return epoch;
  }
}
