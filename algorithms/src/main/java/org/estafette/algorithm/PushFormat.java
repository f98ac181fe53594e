package org.estafette.algorithm;

/**
 * What the server's scheduler asks of a worker's codec for one push.
 *
 * @param bits for each parameter, if the codec can choose; 0 to leave that to the worker
 * @param turn takes the place of the round's number for a codec that sends the parts of the model
 *     in turn. Workers that share a round get the same one, so that each answer holds all their
 *     updates of the part that they have just sent
 */
public record PushFormat(double bits, long turn) {}
