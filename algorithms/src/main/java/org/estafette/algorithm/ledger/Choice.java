package org.estafette.algorithm.ledger;

/**
 * Which samples a worker can get.
 *
 * @param end the sample after the budget's last
 * @param wholeBatches whether the worker cannot train on a part of a batch
 * @param onlyFresh whether it must leave returned samples to other workers
 */
public record Choice(long end, boolean wholeBatches, boolean onlyFresh) {
  Choice upTo(long other) {
    return new Choice(other, wholeBatches, onlyFresh);
  }
}
